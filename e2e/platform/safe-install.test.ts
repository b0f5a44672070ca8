import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { todaysPrograms, waitFor } from "../harness/cluster/program.ts";
import { DebianHosts } from "../harness/hosts/debian-hosts.ts";
import { commandsOf, lineIn, previousRelease, release } from "../harness/releases/release.ts";

const hosts = new DebianHosts(["fresh", "old"]);
const previous = previousRelease();
afterAll(() => rmSync(previous, { recursive: true }));

const countReloads = "journalctl --sync; journalctl -b _PID=1 -o cat | grep -cE '^Reloading\\.+$' || true";
const agentProcess = "/proc/$(systemctl show -P MainPID ringrift-agent)";
const agentNode = `readlink ${agentProcess}/exe`;
const installedBuild = "cat /usr/local/libexec/ringrift/dist/build-id";
const currentBuild = readFileSync(join(todaysPrograms, "build-id"), "utf8").trim();
const agentVariables = `cat ${agentProcess}/environ`;
const dropIns = "/etc/systemd/system/ringrift-agent.service.d";
const installDeb = "dpkg --install release/ringrift_*_$(dpkg --print-architecture).deb";
/** An idle container with its own PID namespace and a stand-in GPU device. */
const startContainer = `
  rm -f started
  systemd-run --quiet --collect --unit=trainer -p KillSignal=SIGKILL unshare --pid --fork --mount \\
    sh -c 'mount -t tmpfs none /dev && touch /dev/nvidia0 /root/started && exec sleep infinity'
  until [ -e started ]; do sleep 0.1; done`;
const stopContainer = "systemctl stop trainer";
const addDrive = "mount -t tmpfs none /sys/class/block; mkdir /sys/class/block/sda";
/** Like the real one, it works only for root. */
const addFailingSmartctl = `cat > /usr/sbin/smartctl <<'END'
#!/bin/sh
[ "$(id -u)" = 0 ] && echo '{"serial_number":"Z1","smart_status":{"passed":false}}'
exit 8
END
chmod 755 /usr/sbin/smartctl`;
const driveAlert = "curl -fsS http://127.0.0.1:8790/v1/alerts | grep drive_failing";

describe("a first installation", () => {
  const run = (commands: string): Promise<string> => hosts.host("fresh").run(commands);

  it("does not reload systemd, and neither does a second run", async () => {
    hosts.host("fresh").copyIn(release, "release");
    await run(addDrive);
    expect(await run("sh release/install.sh --quiet")).not.toContain("reload");
    expect(await run("ringrift up --quiet")).toBe("");
    expect(await run(countReloads)).toBe("0");
    expect(await run(agentNode)).toBe("/usr/local/libexec/ringrift/bin/node");
  });

  it("counts as managed in the agent's cgroup", async () => {
    const settings = await run(`
      for group in $(find /sys/fs/cgroup -type d -name ringrift-agent.service); do echo $$ > $group/cgroup.procs; done
      ringrift-node-agent config print`);
    expect(settings).toMatch(/managed\W+true/i);
  });

  it("says that drives are not monitored without smartctl", async () => {
    await waitFor("doctor's warning", () =>
      run("ringrift doctor --json | grep 'Not monitored: sda (smartctl is not installed'"),
    );
  });

  it("raises an alert for a failing drive", async () => {
    await run(`${addFailingSmartctl}\n${commandsOf("drive-health", "# Drive health")[0]}`);
    await expect
      .poll(() => run(`${driveAlert} || true`), { timeout: 240_000, interval: 2000 })
      .toContain("Drive sda");
  }, 300_000);

  it("shows corrupt drive data in doctor, although root could query the drive", async () => {
    await run("echo '{' > /run/ringrift/drives/health.json");
    await waitFor("doctor's warning", () =>
      run("ringrift doctor --json | grep 'Not monitored: sda.*unreadable'"),
    );
  });

  it("runs nvidia-modprobe as root for each GPU, and starts even if that fails", async () => {
    const calls = await run(`
      printf '#!/bin/sh\\necho $(id -u) "$@" >> /run/modprobe-calls; [ $2 != 5 ]' > /usr/bin/nvidia-modprobe
      chmod 755 /usr/bin/nvidia-modprobe
      mount -t tmpfs none /proc/driver
      for minor in 0 5; do
        mkdir -p /proc/driver/nvidia/gpus/$minor
        printf 'Model: H100\\nDevice Minor: \\t %s\\n' $minor > /proc/driver/nvidia/gpus/$minor/information
      done
      systemctl restart ringrift-agent
      umount /proc/driver; rm /usr/bin/nvidia-modprobe; cat /run/modprobe-calls`);
    expect(calls).toBe("0 -c 255\n0 -c 0\n0 -c 5");
  });

  it("is removed and replaced by the Debian package without a reload", async () => {
    await run(`ringrift down --data; ${installDeb}; /usr/lib/ringrift/bin/ringrift up; ${installDeb}`);
    expect(await run(agentNode)).toBe("/usr/libexec/ringrift/bin/node");
    await run("dpkg --purge ringrift");
    expect(await run(countReloads)).toBe("0");
    expect(await hosts.leftovers(["fresh"])).toBe("");
  });
});

describe("an upgrade from the last release", () => {
  const run = (commands: string): Promise<string> => hosts.host("old").run(commands);
  const withReloads = async (expected: number, commands: string): Promise<string> => {
    const before = Number(await run(countReloads));
    const printed = await run(commands);
    expect(Number(await run(countReloads)) - before, printed).toBe(expected);
    return printed;
  };

  it("lists the reload in a dry run", async () => {
    hosts.host("old").copyIn(previous, "previous");
    hosts.host("old").copyIn(release, "release");
    await run(`${addDrive}; ${addFailingSmartctl}; sh previous/install.sh`);
    expect(await withReloads(0, "sh release/install.sh --dry-run")).toContain("  reload systemd");
  });

  it("defers the reload beside a GPU container, but runs the new version", async () => {
    await run(startContainer);
    expect(await run("sh release/install.sh --dry-run")).toContain("reload would be deferred");
    expect(await withReloads(0, "sh release/install.sh --quiet")).toContain(
      "deferred: a container has GPU access",
    );
    expect(await run(installedBuild)).toBe(currentBuild);
    expect(await run("systemctl is-active ringrift-maintenance.socket")).toBe("active");
    await waitFor("the drive's fault", () => run("ringrift node old --json | grep 'Drive sda'"));
    expect(JSON.parse(await withReloads(0, "ringrift up --json"))).toMatchObject({
      changes: [],
      notes: [expect.stringContaining("is deferred")],
    });
  });

  it("finishes once the container has exited", async () => {
    await withReloads(1, `${stopContainer}; ringrift up`);
    expect(await run("systemctl show -P NeedDaemonReload ringrift-agent")).toBe("no");
    expect(await withReloads(0, "ringrift up --quiet")).toBe("");
  });

  it("defers a new drop-in, and applies it after an operator's own reload", async () => {
    await run(
      `${startContainer}; mkdir ${dropIns}; printf '[Service]\\nEnvironment=ADDED=1\\n' > ${dropIns}/a.conf`,
    );
    expect(await withReloads(0, "ringrift up --quiet")).toContain("is deferred");
    expect(await withReloads(1, "systemctl daemon-reload; ringrift up --quiet")).not.toContain("deferred");
    expect(await run(agentVariables)).toContain("ADDED=1");
    await withReloads(1, `${stopContainer}; rm -r ${dropIns}; ringrift up`);
    expect(await run(agentVariables)).not.toContain("ADDED=1");
  });

  it("has units under which the released agent starts", async () => {
    await run(`
      tar -xzf previous/*.tar.gz -C /opt
      ln -sf /opt/ringrift/bin/ringrift-node-agent /usr/local/bin/
      systemctl restart ringrift-agent`);
    await waitFor("the released agent", () => run("curl -fsS http://127.0.0.1:8791/ready"));
    expect(await run(agentNode)).toBe("/opt/ringrift/bin/node");
    await run("ringrift up; rm -r /opt/ringrift");
  });

  it("is rolled back, without a reload on a node with a GPU container", async () => {
    const node = hosts.host("fresh");
    await node.run(`${lineIn(await run("ringrift up"))}\n${startContainer}`);
    await run("sh previous/install.sh; systemctl start ringrift-drive-health");
    expect(await run(installedBuild)).not.toBe(currentBuild);
    await node.run("ringrift up --quiet");
    expect(await node.run(installedBuild)).toBe(await run(installedBuild));
    expect(await node.run(countReloads)).toBe("0");
    await node.run(stopContainer);
  });

  it("works again after the rollback, and survives down and up beside a GPU container", async () => {
    await withReloads(1, "rm /run/ringrift/drives/health.json; sh release/install.sh");
    await waitFor("new drive data", () => run("cat /run/ringrift/drives/health.json"));
    await withReloads(0, `${startContainer}; ringrift down; ringrift up; ${stopContainer}`);
    expect(await run(agentNode)).toBe("/usr/local/libexec/ringrift/bin/node");
  });

  it("starts the services, the timer and the socket at boot", async () => {
    await hosts.host("old").reboot();
    await run("test -S /run/ringrift/maintenance.sock");
    await waitFor("the drive data", () => run("cat /run/ringrift/drives/health.json"));
    expect(await withReloads(0, "ringrift up --quiet")).toBe("");
  });

  it("keeps the command that a loaded unit names when the Debian package takes over", async () => {
    const command = "/usr/local/bin/ringrift-node-agent --config /etc/ringrift/ringrift.yaml";
    await run(
      `mkdir ${dropIns}; printf '[Service]\\nExecStart=\\nExecStart=${command}\\n' > ${dropIns}/a.conf; ringrift up`,
    );
    await withReloads(0, installDeb);
    expect(await run(agentNode)).toBe("/usr/libexec/ringrift/bin/node");
    await withReloads(0, "dpkg --purge ringrift");
    expect(await hosts.leftovers(["old"])).toBe("");
  });
});
