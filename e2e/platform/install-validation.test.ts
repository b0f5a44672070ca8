import { rmSync, writeFileSync } from "node:fs";
import { afterAll, describe, expect, it } from "vitest";
import { DebianHosts } from "../harness/hosts/debian-hosts.ts";
import { maintenanceYaml, records, savedReport, writeGpuTestTools } from "../harness/hosts/gpu-test-tools.ts";
import { lineIn, previousRelease, release } from "../harness/releases/release.ts";

const hosts = new DebianHosts(["server", "node"]);
const previous = previousRelease();
afterAll(() => rmSync(previous, { recursive: true }));

const onServer = (commands: string): Promise<string> => hosts.host("server").run(commands);
const run = (commands: string): Promise<string> => hosts.host("node").run(commands);
const soon = (commands: string) => expect.poll(() => run(commands), { interval: 300 });
const validate = async (): Promise<string> => {
  await soon("curl -fsS http://127.0.0.1:8791/ready").toBeTruthy();
  await hosts.wholeCluster(3);
  return (await onServer("ringrift validate node || echo exit $?")).replace(/\s+/g, " ");
};
const passed = /^(?!.*exit \d).*Passed/;
const workers = "systemctl list-units --all --no-legend 'ringrift-maintenance@*'";
const asServer = "setpriv --reuid ringrift --regid ringrift --clear-groups";
const asAgent = `${asServer} --inh-caps +dac_override --ambient-caps +dac_override`;

/** Without a scheduler, no server requests evidence or a reboot. */
const request = (message: object, user = asAgent): string => `${user} python3 -c '
import socket, sys
worker = socket.socket(socket.AF_UNIX)
worker.connect("/run/ringrift/maintenance.sock")
worker.send(sys.argv[1].encode() + b"\\n")
print(worker.makefile().read())' '${JSON.stringify(message)}'`;

async function interrupt(commands: string): Promise<string> {
  await run(`cd ${records}; rm state; touch hold`);
  const result = validate();
  await soon(`cat ${records}/state`).toBe("running");
  await run(commands);
  await soon(`cat ${records}/state; ${workers}`).toBe("terminated");
  await run(`rm ${records}/hold`);
  return await result;
}

describe("the installed maintenance worker", { timeout: 300_000 }, () => {
  it("runs tests outside the agent's sandbox, then exits", async () => {
    const node = hosts.host("node");
    writeGpuTestTools(node.path("/opt/tools"), "/opt/tools");
    hosts.host("server").copyIn(release, "release");
    await run(
      `mkdir ${records}; cp /opt/tools/bin/* /usr/bin\n${lineIn(await onServer("sh release/install.sh"))}`,
    );
    writeFileSync(node.path("/etc/ringrift/maintenance.yaml"), maintenanceYaml);
    expect(await validate()).toMatch(passed);
    expect(await run(`cat ${records}/cgroup`)).toContain("/ringrift-maintenance@");
    await soon(workers).toBe("");
  });

  it.each([
    ["the agent is killed", "systemctl kill --signal KILL ringrift-agent", "The agent restarted"],
    ["the worker is killed", `kill -KILL $(cat ${records}/worker)`, "exited without a result"],
    ["the worker is stopped", "systemctl stop 'ringrift-maintenance@*'", "worker was stopped"],
    ["the services are removed", "ringrift down; ringrift up", "The agent"],
  ])("terminates the test when %s", async (_, commands, reason) => {
    expect(await interrupt(commands)).toMatch(new RegExp(`${reason}.*exit 3`));
  });

  it("saves evidence and runs the reboot command for the agent only", async () => {
    const reboot = { type: "reboot", bootId: await run("cat /proc/sys/kernel/random/boot_id") };
    expect(await run(request({ type: "save_evidence", alert: "a1" }))).toContain(
      "/var/lib/ringrift/evidence/",
    );
    expect(await run(savedReport)).toBe("report by root");
    await expect(run(request(reboot, asServer))).rejects.toThrow("Permission denied");
    expect(await run(request({ ...reboot, bootId: "earlier" }))).toContain("REBOOT_REFUSED");
    expect(await run(request(reboot))).toContain('{"type":"reboot"}');
    expect(await run(`cat ${records}/reboots`)).toBe("root");
    expect(await onServer(request({ type: "inspect" }))).toContain('"hostsServer":true');
  });

  it.each(["ringrift.yaml", "maintenance.yaml"])("refuses a %s that the agent's user owns", async (name) => {
    await run(`chown ringrift /etc/ringrift/${name}`);
    const printed = await validate();
    await run(`chown root /etc/ringrift/${name}`);
    expect(printed).toContain("is not owned by root");
  });

  it("says how to restore a missing socket, and runs no test", async () => {
    await run(`echo none > ${records}/state; systemctl stop ringrift-maintenance.socket`);
    expect(await validate()).toContain("sudo ringrift up");
    expect(await run(`cat ${records}/state`)).toBe("none");
    expect(await run("ringrift up")).toContain("ringrift-maintenance.socket");
  });

  it("uses the settings in the agent's drop-ins, and its own drop-ins without a reload", async () => {
    await run(`
      cd /etc/systemd/system
      echo 'tests: [{ name: other, command: [sh, -c, "test $(nice) = 19"] }]' > '/etc/ringrift/other tests.yaml'
      mkdir ringrift-agent.service.d
      printf '[Service]\\nEnvironment="RINGRIFT_MAINTENANCE_FILE=/etc/ringrift/other tests.yaml"\\n' > ringrift-agent.service.d/a.conf
      ringrift up
      mkdir ringrift-maintenance@.service.d
      printf '[Service]\\nNice=19\\n' > ringrift-maintenance@.service.d/a.conf`);
    const printed = await validate();
    await run("rm /etc/systemd/system/ringrift-maintenance@.service.d/a.conf");
    expect(printed).toContain("other");
    expect(printed).toMatch(passed);
  });

  it("is a child of the agent with daemons", async () => {
    await run(`
      echo 'daemons: []' > /etc/ringrift/daemons.yaml
      systemctl disable --now ringrift-agent; systemctl enable ringrift-agent-with-daemons; ringrift up`);
    expect(await validate()).toMatch(passed);
    expect(await run(`cat ${records}/cgroup`)).toContain("/ringrift-agent-with-daemons.service");
    expect(await interrupt("kill -KILL $(systemctl show -P MainPID ringrift-agent-with-daemons)")).toContain(
      "exit 3",
    );
  });

  it("works after a rollback, and after the next upgrade", async () => {
    hosts.host("server").copyIn(previous, "previous");
    for (const from of ["previous", "release"])
      expect(await onServer(`sh ${from}/install.sh; ${request({ type: "inspect" })}`)).toContain(
        "hostsServer",
      );
  });

  it("leaves nothing behind", async () => {
    await hosts.run(["server", "node"], "ringrift down --data");
    expect(await hosts.leftovers(["server", "node"])).toBe("");
  });
});
