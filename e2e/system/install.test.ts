import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { waitFor } from "../src/program.ts";
import { DebianHost } from "./debian.ts";
import { Network } from "./network.ts";

const repository = fileURLToPath(new URL("../..", import.meta.url));
const manual = (name: string): string => readFileSync(`${repository}/docs/${name}.md`, "utf8");
const page = manual("install");

/** The commands below a heading of the page, block by block and as they stand there. */
function commands(heading: string, of: string = page): readonly string[] {
  const section = of.split(/^## /m).find((text) => text.startsWith(heading)) ?? "";
  return [...section.matchAll(/^```sh\n([\s\S]*?)^```$/gm)].map(([, block = ""]) => block);
}

const servers = ["server-1", "server-2", "server-3"];
const gpuHosts = ["gpu-1", "gpu-2"];
const names = [...servers, ...gpuHosts];
const network = new Network(names.length, "10.0.0");
const addresses = names.map((name, index) => `${network.address(index + 1)} ${name}\n`).join("");
const hosts = new Map<string, DebianHost>();

function host(name: string): DebianHost {
  const found = hosts.get(name);
  if (found === undefined) throw new Error(`There is no host ${name}`);
  return found;
}

async function runOn(group: readonly string[], script: string | undefined): Promise<readonly string[]> {
  if (script === undefined) throw new Error("The page has no such commands");
  return await Promise.all(group.map((name) => host(name).run(script)));
}

interface Fault {
  readonly kind: string;
  readonly summary: string;
}

interface Status {
  readonly cluster: {
    readonly leaderId: string | null;
    readonly quorum: { readonly voters: readonly { readonly reachable: boolean }[] };
  };
  readonly nodes: readonly {
    readonly id: string;
    readonly link: string;
    readonly faults: readonly Fault[];
  }[];
}

/** What a server says once it has a leader, all servers and all agents. */
async function wholeCluster(): Promise<Status> {
  let seen = "";
  return await waitFor(
    "the whole cluster",
    async () => {
      seen = await host("server-2").run("ringrift status --json");
      const status = JSON.parse(seen) as Status;
      const { leaderId, quorum } = status.cluster;
      const isWhole = leaderId !== null && quorum.voters.every(({ reachable }) => reachable);
      const alive = status.nodes.filter(({ link }) => link === "alive");
      return isWhole && alive.length === names.length ? status : null;
    },
    () => seen,
  );
}

interface Check {
  readonly check: string;
  readonly state: string;
}

/** Copies the package under both names of the page, that of a first and of a later version. */
function copyPackages(to: DebianHost): void {
  const manifest = readFileSync(`${repository}/package.json`, "utf8");
  const { version } = JSON.parse(manifest) as { readonly version: string };
  for (const name of new Set(page.match(/ringrift-[\d.]+\.tgz/g)))
    to.copyIn(`${repository}/ringrift-${version}.tgz`, name);
}

beforeAll(async () => {
  for (const [index, name] of names.entries())
    hosts.set(name, new DebianHost({ name, networkPath: network.path(index + 1), hosts: addresses }));
  await Promise.all([...hosts.values()].map((each) => each.booted()));
}, 400_000);

afterAll(async () => {
  await Promise.all([...hosts.values()].map((each) => each.remove()));
  network.remove();
});

describe("the commands of docs/install.md, on three servers and two GPU hosts", () => {
  it("lead to a cluster that is watched", async () => {
    copyPackages(host("server-1"));
    await runOn(["server-1"], commands("1. ")[0]);
    for (const block of commands("2. ")) await runOn(["server-1"], block);
    const { nodes } = await wholeCluster();
    // The settings of the page expect GPUs, which these hosts lack.
    const faults = nodes.filter(({ id }) => gpuHosts.includes(id)).flatMap((node) => node.faults);
    expect(faults.filter(({ kind }) => kind === "gpus_missing")).toHaveLength(gpuHosts.length);
  });

  it("show the cluster, and a fault that comes and goes", async () => {
    const [look, drill] = commands("3. ");
    expect(await runOn(["server-2"], look)).toEqual([expect.stringContaining("quorum 3 of 3")]);
    expect(await host("gpu-1").run("curl -fs http://10.0.0.1:8790/")).toContain("</html>");
    expect(await runOn(["server-2"], `${drill?.trim()} || echo "exit code $?"`)).toEqual([
      expect.stringMatching(
        /The leader has the alert[\s\S]*the alert is resolved[\s\S]*There is no receiver.*\nexit code 1/,
      ),
    ]);
  });

  it("let every user of a GPU host ask, and those change things who have the token", async () => {
    const gpuHost = host("gpu-1");
    const asUser = (verb: string): Promise<string> =>
      gpuHost.run(
        `setpriv --reuid 1001 --regid 1001 --clear-groups env -u HOME ringrift ${verb} || echo "exit code $?"`,
      );
    for (const verb of ["jobs", "jobs --config /etc/ringrift/ringrift.yaml", "status", "config print"])
      expect(await asUser(verb)).not.toContain("exit code");
    expect(await asUser("scan")).toMatch(/8 GPUs[\s\S]*exit code 2/);
    const silence = "silence --node gpu-2 --for 1m --reason test";
    expect(await asUser(silence)).toMatch(/use sudo[\s\S]*exit code 77/);
    await gpuHost.run(`ringrift ${silence}`);
    // As the page does it.
    const signIn = `curl -fsS -c cookies -d "{\\"token\\":\\"$(cat /etc/ringrift/api.token)\\"}" http://10.0.0.2:8790/v1/session`;
    await gpuHost.run(`${signIn}; curl -fsS -b cookies -d '{}' http://10.0.0.2:8790/v1/nodes/gpu-2/accept`);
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
    const [server, rules] = [host("server-3"), manual("rules")];
    const [, example = ""] = /^```yaml\n([\s\S]*?)^```$/m.exec(rules) ?? [];
    await server.run(`cat > /etc/ringrift/rules.yaml <<'END'\n${example}END`);
    const [first, again] = commands("# Alert rules", rules);
    await runOn(["server-3"], first);
    await wholeCluster();
    const logs = (on: DebianHost, unit: string, text: string): Promise<string> =>
      waitFor(`${text} in the log`, () => on.run(`journalctl -u ${unit} | grep -i '${text}'`));
    await runOn(["server-3"], again);
    await logs(server, "ringrift-server", "reloaded");
    for (const name of ["custom-checks", "pipeline"])
      await runOn(["gpu-1"], /`(systemctl reload .*?)`/.exec(manual(name))?.[1]);
    await logs(host("gpu-1"), "ringrift-agent", "reloaded");
    await runOn(["server-3"], commands("Through a proxy", manual("notifications"))[0]);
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
      systemd-run --unit=containerd --property=RuntimeDirectory=containerd node -e '${containerd}'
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
    expect(await gpuHost.run("stat --format='%a %U' /run/ringrift/runs")).toContain("1777 ringrift");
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
    await host("gpu-2").run("sed -i '$d' /etc/ringrift/ringrift.yaml; systemctl start ringrift-agent");
    await wholeCluster();
  });

  it("upgrade one server after the other, and then the agents", async () => {
    const [copy, upgrade, wait] = commands("Upgrade");
    await runOn(["server-1"], copy);
    for (const server of servers) {
      await runOn([server], upgrade);
      await runOn([server], wait);
    }
    await runOn(gpuHosts, upgrade);
    await wholeCluster();
  });

  it("have everything up again after all hosts were restarted", async () => {
    await Promise.all([...hosts.values()].map((each) => each.reboot()));
    await wholeCluster();
  });

  it("let the agent run daemons, which outlive its restart", async () => {
    const gpuHost = host("gpu-1");
    const daemon = `daemons: [{ name: train, command: [sleep, "4242"] }]`;
    await gpuHost.run(`echo '${daemon}' > /etc/ringrift/daemons.yaml`);
    await runOn(["gpu-1"], commands("Daemons")[0]);
    const find = "pgrep --exact --full 'sleep 4242'";
    const before = await waitFor("the daemon", () => gpuHost.run(find));
    await gpuHost.run("systemctl restart ringrift-agent-with-daemons");
    await wholeCluster();
    expect(await gpuHost.run(find)).toBe(before);
  });

  it("remove all files, processes and the user", async () => {
    await runOn(["gpu-1"], commands("Daemons")[1]);
    await runOn(names, commands("Removal")[0]);
    const look = `
      find / -xdev -name '*ringrift*' -not -path '/root/*'
      pgrep --list-full 'node|sleep' || true
      id ringrift 2>/dev/null || true`;
    let left = "";
    await waitFor(
      "nothing to be left",
      async () => {
        left = (await runOn(names, look)).join("");
        return left === "" ? true : null;
      },
      () => left,
    );
  });
});
