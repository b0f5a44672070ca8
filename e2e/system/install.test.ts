import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { waitFor } from "../src/program.ts";
import { DebianHost } from "./debian.ts";
import { Network } from "./network.ts";

const repository = fileURLToPath(new URL("../..", import.meta.url));
const page = readFileSync(`${repository}/docs/install.md`, "utf8");

/** The commands below a heading of the page, block by block and as they stand there. */
function commands(heading: string): readonly string[] {
  const section = page.split(/^## /m).find((text) => text.startsWith(heading)) ?? "";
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
    const [install, startServer, startAgent] = commands("2. ");
    await runOn(names, install);
    await runOn(servers, startServer);
    await runOn(gpuHosts, startAgent);
    const { nodes } = await wholeCluster();
    // The settings of the page expect GPUs, which these hosts lack.
    const faults = nodes.filter(({ id }) => gpuHosts.includes(id)).flatMap((node) => node.faults);
    expect(faults.filter(({ kind }) => kind === "gpus_missing")).toHaveLength(gpuHosts.length);
  });

  it("show the cluster, and a fault that comes and goes", async () => {
    const [look, drill] = commands("3. ");
    expect(await runOn(["server-2"], look)).toEqual([expect.stringContaining("quorum 3 of 3")]);
    expect(await host("gpu-1").run("ringrift status --config /etc/ringrift/ringrift.yaml")).toContain(
      "quorum",
    );
    expect(await host("gpu-1").run("curl -fs http://10.0.0.1:8790/")).toContain("</html>");
    expect(await runOn(["server-2"], `${drill?.trim()} || echo "exit code $?"`)).toEqual([
      expect.stringMatching(
        /The leader has the alert[\s\S]*the alert is resolved[\s\S]*There is no receiver.*\nexit code 1/,
      ),
    ]);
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
    const scan = await gpuHost.run("ringrift scan --json --config /etc/ringrift/ringrift.yaml || true");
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
