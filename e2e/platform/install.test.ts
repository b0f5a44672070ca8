import { rmSync } from "node:fs";
import { afterAll, describe, expect, it } from "vitest";
import { waitFor } from "../harness/cluster/program.ts";
import type { DebianHost } from "../harness/hosts/debian.ts";
import { DebianHosts, type Status } from "../harness/hosts/debian-hosts.ts";
import {
  commandsOf,
  laterRelease,
  laterVersion,
  lineIn,
  manualText,
  release,
  releaseName,
  version,
} from "../harness/releases/release.ts";

const servers = ["server-1", "server-2", "server-3"];
const gpuHosts = ["gpu-1", "gpu-2", "gpu-3", "gpu-4"];
const names = [...servers, ...gpuHosts];
const hosts = new DebianHosts(names);
const host = (name: string): DebianHost => hosts.host(name);
/** Each server has an agent beside it. */
const wholeCluster = (serverCount = 3): Promise<Status> =>
  hosts.wholeCluster(2 * serverCount + gpuHosts.length);
const failing = (name: string, command: string): Promise<string> =>
  host(name).run(`${command} 2>&1 || echo "exit code $?"`);
const later = laterRelease();
afterAll(() => rmSync(later, { recursive: true }));

async function timed(what: string, work: Promise<string>): Promise<string> {
  const start = performance.now();
  const printed = await work;
  console.log(`${what}: ${((performance.now() - start) / 1000).toFixed(1)} s`);
  return printed;
}

interface Check {
  readonly check: string;
  readonly state: string;
}

describe("the commands of docs/getting-started/install.md, on hosts without Node", () => {
  let line = "";

  it("say in a dry run what they will do, and make a server", async () => {
    const server = host("server-1");
    server.copyIn(release, releaseName);
    const dry = await server.run(`sh ${releaseName}/install.sh --dry-run`);
    expect(await hosts.leftovers(["server-1"])).toBe("");
    const printed = await timed("a server", server.run(`umask 077; ${commandsOf("install", "1. ")[0]}`));
    expect(printed.split("\n\n")[0]).toBe(dry.replace(/.*would:\n */, ""));
    expect(printed).toContain(
      "dashboard  http://10.0.0.1:8790/\n  API token  sudo cat /etc/ringrift/api.token",
    );
    line = lineIn(printed);
  });

  it("refuse an old token, one of another cluster and a changed script, and change nothing", async () => {
    const other = host("server-2");
    other.copyIn(release, "release");
    const foreign = /--token (\S+)/.exec(await other.run("sh release/install.sh"))?.[1];
    await other.run("ringrift down --data");
    const withToken = (token = ""): string => line.replace(/\S+$/, token);
    expect(await failing("gpu-1", withToken(foreign))).toMatch(
      /not valid for this cluster[\s\S]*exit code 77/,
    );
    await host("server-1").run("echo 'const { now } = Date; Date.now = () => now() - 3601_000;' > past.cjs");
    const past = await host("server-1").run("NODE_OPTIONS='--require /root/past.cjs' ringrift up");
    expect(await failing("gpu-1", lineIn(past))).toMatch(/join token has expired[\s\S]*exit code 77/);
    expect(await hosts.leftovers(["gpu-1"])).toBe("");

    const downloads = "/var/lib/ringrift/downloads";
    for (const [file, words] of [
      [`ringrift-${version}-linux-${process.arch}.tar.gz`, "Nothing was installed"],
      ["install.sh", "did NOT match"],
    ]) {
      await host("server-1").run(`echo >> ${downloads}/${file}`);
      expect(await failing("gpu-1", `(${line})`)).toContain(words);
      await host("server-1").run(`truncate --size -1 ${downloads}/${file}`);
    }
    await host("gpu-1").run("rm /tmp/tmp.*");
    expect(await hosts.leftovers(["gpu-1"])).toBe("");
  });

  it("let GPU hosts join with one line, and show them as they arrive", async () => {
    const server = host("server-1");
    await server.run(
      "systemd-run --unit=terminal script --quiet --flush --command 'ringrift up' /root/screen",
    );
    const screen = (text: string): Promise<string> =>
      waitFor(text, () => server.run(`grep -q '${text}' screen && cat screen`));
    await screen("Waiting for hosts to join");
    expect(await timed("a GPU host", host("gpu-1").run(line))).toContain("Monitoring gpu-1");
    await hosts.run(gpuHosts.slice(1), `http_proxy=http://127.0.0.1:9; export http_proxy; ${line}`);
    const shown = await screen("(5 connected)");
    for (const name of gpuHosts) expect(shown).toContain(`${name} has joined: 8 GPUs, `);
    await server.run("systemctl stop terminal");
    await wholeCluster(1);
    expect(await host("gpu-2").run("cut -d: -f1 /etc/ringrift/mesh.keys; ls /etc/ringrift")).toBe(
      "k1/gpu-2\nmesh.keys\nringrift.yaml",
    );
  });

  it("change nothing the second time", async () => {
    const pids = "systemctl show --property=MainPID 'ringrift-*'";
    const before = await hosts.run(["server-1", "gpu-1"], pids);
    for (const [name, command] of [
      ["server-1", `sh ${releaseName}/install.sh`],
      ["server-1", "ringrift up"],
      ["gpu-1", line],
      ["gpu-1", "ringrift up"],
    ] as const)
      expect(JSON.parse(await host(name).run(`${command} --json`))).toMatchObject({ changes: [], notes: [] });
    expect(await hosts.run(["server-1", "gpu-1"], pids)).toEqual(before);
  });

  it.each([
    ["gpu-2", "agent", "Ephemeral nodes", /ephemeral\W+true/],
    ["server-1", "server", "Offline limit", /forgetOfflineAfter\W+(?:1d|86400)/],
  ])("apply the autoscaling setting for %s", async (name, program, heading, setting) => {
    await host(name).run("cp -p /etc/ringrift/ringrift.yaml before.yaml");
    await host(name).run(commandsOf("membership", heading)[0] ?? "false");
    const printed = await host(name).run(
      `ringrift ${program} config print --config /etc/ringrift/ringrift.yaml`,
    );
    await host(name).run("mv before.yaml /etc/ringrift/ringrift.yaml && systemctl restart 'ringrift-*'");
    await wholeCluster(1);
    expect(printed).toMatch(setting);
  });

  it("repair a program that lacks a file, also when two run at once and have no home", async () => {
    const install = `env -u HOME sh ${releaseName}/install.sh --quiet`;
    const both = await host("server-1").run(
      `rm /usr/local/libexec/ringrift/dist/node-agent.js; ${install} & ${install}; wait $!`,
    );
    expect(both.match(/install RingRift/g)).toHaveLength(1);
  });

  it("let no second host take a name, and no server join as a node", async () => {
    expect(await failing("server-3", `${line} --set nodeId=gpu-1`)).toContain(
      "Another host with this node ID",
    );
    expect(await failing("server-1", line)).toContain("This host is a server");
  });

  it("show the cluster, and a fault that comes and goes", async () => {
    const script = `${commandsOf("install", "3. ")[0]
      ?.trim()
      .replace(/ +#.*$/, "")} || echo "exit code $?"`;
    expect(await host("server-1").run(script)).toMatch(
      /nodes? usable[\s\S]*is firing[\s\S]*the alert is resolved[\s\S]*No receivers are configured.*\nexit code 1/,
    );
    expect(await host("gpu-1").run("curl -fs http://10.0.0.1:8790/")).toContain("</html>");
  });

  it("let every user ask, and those change things who have the API token", async () => {
    const asUser = (name: string, verb: string): Promise<string> =>
      failing(name, `setpriv --reuid 1001 --regid 1001 --clear-groups env -u HOME ringrift ${verb}`);
    for (const verb of ["jobs", "jobs --config /etc/ringrift/ringrift.yaml", "status", "config print"])
      for (const name of ["server-1", "gpu-1"]) expect(await asUser(name, verb)).not.toContain("exit code");
    await hosts.run(["server-1", "gpu-1"], "sudo -u nobody ringrift up --dry-run");
    expect(await asUser("gpu-1", "up")).toMatch(/Use sudo[\s\S]*exit code 77/);
    const silence = "silence --node gpu-2 --for 1m --reason test";
    expect(await asUser("server-1", silence)).toMatch(/Use sudo[\s\S]*exit code 77/);
    expect(await failing("gpu-1", `ringrift ${silence}`)).toMatch(/on a server[\s\S]*exit code 77/);
    await host("server-1").run(`ringrift ${silence}`);
    // As the page does it.
    const signIn = `curl -fsS -c cookies -d "{\\"token\\":\\"$(cat /etc/ringrift/api.token)\\"}" http://10.0.0.1:8790/v1/session`;
    await host("server-1").run(
      `${signIn}; curl -fsS -b cookies -d '{}' http://10.0.0.1:8790/v1/nodes/gpu-2/accept`,
    );
  });
});

describe("the commands of the manual", () => {
  it("make three servers of one, and each takes the token of another", async () => {
    // One of the two is a node so far.
    await host("server-3").run(lineIn(await host("server-1").run("ringrift up")));
    const [, newServer] = commandsOf("high-availability", "Server list");
    await host("server-1").run(`${newServer}${commandsOf("high-availability", "Scaling up")[0]}`);
    const printed = await host("server-1").run("ringrift up");
    await hosts.run(gpuHosts, lineIn(printed).replace("--join 10.0.0.1", "--join 10.0.0.3"));
    expect((await wholeCluster()).cluster.quorum.voters).toHaveLength(3);
    expect(await host("gpu-4").run("grep -c /mesh$ /etc/ringrift/ringrift.yaml")).toBe("3");
  });

  it("know a server by each of its names", async () => {
    const server = host("server-2");
    await server.run("echo '10.0.0.2 server-2.lab.example health.example' >> /etc/hosts");
    const statusAs = (name: string): Promise<string> =>
      server.run(
        `curl -s -o /dev/null -w '%{http_code}' -H 'Host: ${name}:8790' http://10.0.0.2:8790/status`,
      );
    for (const name of ["server-2.lab.example", "health.example"]) expect(await statusAs(name)).toBe("200");
    expect(await statusAs("gpu-1")).toBe("421");
  });

  it("are followed by those for rules, own checks, stages and a proxy", async () => {
    const [server, rules] = [host("server-3"), manualText("rules")];
    const [, example = ""] = /^```yaml\n([\s\S]*?)^```$/m.exec(rules) ?? [];
    await server.run(`cat > /etc/ringrift/rules.yaml <<'END'\n${example}END`);
    const [first, again] = commandsOf("rules", "# Alert rules");
    await hosts.run(["server-3"], first);
    await wholeCluster();
    const logs = (on: DebianHost, unit: string, text: string): Promise<string> =>
      waitFor(`${text} in the log`, () => on.run(`journalctl -u ${unit} | grep -i '${text}'`));
    await hosts.run(["server-3"], again);
    await logs(server, "ringrift-server", "reloaded");
    for (const name of ["custom-checks", "pipeline"])
      await hosts.run(["gpu-1"], /`(systemctl reload .*?)`/.exec(manualText(name))?.[1]);
    await logs(host("gpu-1"), "ringrift-agent", "reloaded");
    await hosts.run(["server-3"], commandsOf("receivers", "HTTP proxy")[0]);
    await wholeCluster();
    await server.run("ringrift notify add webhook https://alerts.invalid/x");
    expect(await server.run("ringrift notify test --server http://127.0.0.1:8790 || true")).toContain(
      "proxy.example.org:3128",
    );
    await server.run("ringrift notify remove webhook");
  });

  it("run the agent in a sandbox that hides nothing from its checks", async () => {
    const gpuHost = host("gpu-2");
    // Only root may open the socket of a real containerd.
    const containerd = `
      const socket = "/run/containerd/containerd.sock";
      require("node:http2").createServer().listen(socket, () => require("node:fs").chmodSync(socket, 0o600));`;
    await gpuHost.run(`
      systemd-run --unit=containerd --property=RuntimeDirectory=containerd /usr/local/libexec/ringrift/bin/node -e '${containerd}'
      until [ -S /run/containerd/containerd.sock ]; do sleep 0.1; done
      systemctl restart ringrift-agent`);
    const scan = await gpuHost.run("ringrift scan --json || true");
    const asRoot = (JSON.parse(scan) as { readonly checks: readonly Check[] }).checks;
    const inService = await waitFor("the agent to see containerd", async () => {
      const shown = await host("server-2").run("ringrift node gpu-2 --json");
      const { checks } = (JSON.parse(shown) as { readonly node: { readonly checks: readonly Check[] } }).node;
      const runtime = checks.find(({ check }) => check === "container-runtime");
      return runtime === undefined || runtime.state === "not_applicable" ? null : checks;
    });
    // A check of root can be unknown too: on a busy machine it runs out of time.
    const isKnownToRoot = ({ check }: Check): boolean =>
      asRoot.some((other) => other.check === check && other.state !== "unknown");
    expect(inService.filter((each) => each.state === "unknown" && isKnownToRoot(each))).toEqual([]);
    await gpuHost.run("systemctl stop containerd");
    // Trainings of every user show their steps there.
    expect(await gpuHost.run("stat --format='%a %U' /run/ringrift/runs")).toContain("1733 ringrift");
  });

  it("stop a service after a mistake in its settings, and do not start it again and again", async () => {
    await host("gpu-2").run(
      "echo 'expectedGpu: 8' >> /etc/ringrift/ringrift.yaml; systemctl restart ringrift-agent",
    );
    const state = "systemctl show --property=Result,NRestarts,ExecMainStatus ringrift-agent";
    await waitFor("the agent to fail", async () =>
      (await host("gpu-2").run(state)).includes("Result=exit-code") ? true : null,
    );
    await host("gpu-2").run("sleep 3");
    expect((await host("gpu-2").run(state)).split("\n").sort()).toEqual([
      "ExecMainStatus=78",
      "NRestarts=0",
      "Result=exit-code",
    ]);
    expect(await failing("gpu-2", "ringrift up")).toMatch(
      /expectedGpu .*ringrift.yaml:\d[\s\S]*exit code 78/,
    );
    await host("gpu-2").run("sed -i '$d' /etc/ringrift/ringrift.yaml; ringrift up");
    await wholeCluster();
  });

  it("know the settings that people have added to a unit", async () => {
    const folder = "/etc/systemd/system/ringrift-agent.service.d";
    const add = `mkdir ${folder}; printf '[Service]\\nEnvironment="A=b c" RINGRIFT_AGENT_PORT=8799\\n' > ${folder}/port.conf`;
    await host("gpu-3").run(`${add}; ringrift up; curl -fs http://127.0.0.1:8799/ready`);
    await host("gpu-3").run(`echo > ${folder}/port.conf; ringrift up`);
  });

  it("change the key of the cluster", async () => {
    const added = await host("server-1").run('echo "k2:$(openssl rand -base64 32)"');
    const keys = "/etc/ringrift/mesh.keys";
    for (const name of servers) await host(name).run(`echo '${added}' >> ${keys}; ringrift up --quiet`);
    const line = lineIn(await host("server-2").run(`sort --reverse --output ${keys} ${keys}; ringrift up`));
    await hosts.run(gpuHosts.slice(1), line);
    for (const name of servers) await host(name).run(`sed -i /^k1/d ${keys}; ringrift up --quiet`);
    expect(await failing("gpu-1", "ringrift up")).toMatch(
      /host's key is not valid for this cluster[\s\S]*exit code 77/,
    );
    await host("gpu-1").run(line);
    await hosts.run(gpuHosts, "systemctl restart ringrift-agent; ringrift up");
    await wholeCluster();
  });

  it("upgrade one server after the other, and then the GPU hosts from them", async () => {
    const [onServer, onGpuHost] = commandsOf("upgrades", "Rolling upgrade");
    for (const name of servers) {
      host(name).copyIn(later, "later");
      await hosts.run([name], onServer?.replace(releaseName, "later"));
    }
    await hosts.run(gpuHosts, onGpuHost);
    await wholeCluster();
    const running = await hosts.run(names, "curl -fsS http://127.0.0.1:8791/status");
    expect(running.map((text) => JSON.parse(text).node.version)).toEqual(names.map(() => laterVersion));
    expect(await host("server-1").run("ls /var/lib/ringrift/downloads")).toBe(
      `install.sh\nringrift-${laterVersion}-linux-${process.arch}.tar.gz`,
    );
  });

  it("have everything up again after all hosts were restarted", async () => {
    await Promise.all(names.map((name) => host(name).reboot()));
    await wholeCluster();
  });

  it("let the agent run daemons, which outlive its restart", async () => {
    const gpuHost = host("gpu-1");
    const daemon = `daemons: [{ name: train, command: [sleep, "4242"] }]`;
    await gpuHost.run(`echo '${daemon}' > /etc/ringrift/daemons.yaml`);
    await hosts.run(["gpu-1"], commandsOf("daemons", "systemd unit")[0]);
    const find = "pgrep --exact --full 'sleep 4242'";
    const before = await waitFor("the daemon", () => gpuHost.run(find));
    await gpuHost.run("systemctl restart ringrift-agent-with-daemons");
    await wholeCluster();
    expect(await failing("gpu-1", "ringrift down")).toContain(
      "Supervised daemons are still running: train. Nothing was removed.",
    );
    expect(await gpuHost.run(find)).toBe(before);
  });

  it("keep the data of a server whose host gets another name, or that root ran in the foreground", async () => {
    const server = host("server-3");
    await server.run("hostname renamed; ringrift down; systemd-run --unit=front ringrift up --foreground");
    await waitFor("the server", () => server.run("curl -fs http://127.0.0.1:8790/ready"));
    await server.run("systemctl stop front; hostname server-3");
    await server.run("touch /var/lib/ringrift/health-server/server-3-server/of-root; ringrift up --quiet");
    expect(
      await server.run(
        "ls --hide '*.json' /var/lib/ringrift/health-server; find /var/lib/ringrift/*/* -path '*server*' -user root",
      ),
    ).toBe("server-3-server");
    await wholeCluster();
  });

  it("take a host down, and bring it back as it was", async () => {
    await hosts.run(
      ["server-2", "gpu-2"],
      "ringrift down; ! ls /etc/systemd/system/ringrift-*.service; ! pgrep 'node|MainThread'",
    );
    await hosts.run(["server-2", "gpu-2"], "ringrift up");
    await wholeCluster();
  });

  it("remove all files, processes and the user", async () => {
    expect(
      await failing("gpu-1", "systemctl stop ringrift-agent-with-daemons; ringrift down --data"),
    ).toContain("still run");
    await hosts.run(["gpu-1"], commandsOf("daemons", "systemd unit")[1]);
    await host("gpu-1").run("while grep -qs with-daemons /proc/*/cgroup; do sleep 0.1; done");
    await host("gpu-2").run(
      "mv /etc/ringrift /srv/kept; ln -s /srv/kept /etc/ringrift; mkdir /var/lib/ringrift/disk; mount -t tmpfs none /var/lib/ringrift/disk; touch /var/lib/ringrift/disk/a",
    );
    await hosts.run(names, "sudo ringrift down --data");
    await host("gpu-2").run(
      "ls -A /var/lib/ringrift/disk | xargs -r false; umount /var/lib/ringrift/disk; rmdir /srv/kept /var/lib/ringrift/disk /var/lib/ringrift",
    );
    expect(await hosts.leftovers(names)).toBe("");
  });
});

it("a person whose account is called ringrift keeps it", async () => {
  const printed = await host("server-2").run(`
    useradd --create-home ringrift
    sh release/install.sh --quiet
    ringrift down --data >/dev/null
    userdel --remove ringrift`);
  expect(printed).toContain("Anyone who can log in as this user can read their keys");
});
