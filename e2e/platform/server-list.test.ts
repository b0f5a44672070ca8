import { cpSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { waitFor } from "../harness/cluster/program.ts";
import type { DebianHost } from "../harness/hosts/debian.ts";
import { DebianHosts } from "../harness/hosts/debian-hosts.ts";
import { commandsOf, lineIn, release, releaseName } from "../harness/releases/release.ts";

const hosts = new DebianHosts(["server-1", "server-2", "server-3", "server-4", "server-5", "gpu-1"]);
const server = (number: number): DebianHost => hosts.host(`server-${number}`);
const gpuHost = (): DebianHost => hosts.host("gpu-1");
const asUser = "setpriv --reuid 1001 --regid 1001 --clear-groups env -u HOME";

function commands(heading: string, block = 0): string {
  const found = commandsOf("high-availability", heading)[block];
  if (found === undefined) throw new Error(`${heading} has no block ${block}`);
  // A failure before `&&` does not end the shell.
  return `${found}[ $? = 0 ]`;
}

/** Commands that need the shell function of the manual. */
function withFunction(script: string): string {
  return `${commands("Server list", 1)}\n${script}`;
}

interface Servers {
  readonly servers: readonly { readonly url: string; readonly state: string; readonly isListed: boolean }[];
}

/** Waits until these servers vote, as any user of the GPU host sees it, and its agent follows their leader. */
async function clusterOf(...numbers: readonly number[]): Promise<void> {
  let seen = "";
  const look = async (): Promise<true | null> => {
    seen = await gpuHost().run(`${asUser} ringrift servers --json`);
    const listed = (JSON.parse(seen) as Servers).servers.filter(({ isListed }) => isListed);
    const voting = listed.map(({ url, state }) => (/^(?:leader|voting)$/.test(state) ? url : state));
    if (voting.toSorted().join() !== numbers.map((each) => `ws://10.0.0.${each}:8790/mesh`).join())
      return null;
    seen = await gpuHost().run("curl -fsS http://127.0.0.1:8791/v1/leader");
    const { leaderId, quorum } = JSON.parse(seen);
    const isFollowed = numbers.some((each) => leaderId === `server-${each}-server`);
    return isFollowed && quorum.voters.length === numbers.length ? true : null;
  };
  await waitFor(`the servers ${numbers}`, look, () => seen);
}

async function expectDecisions(on: DebianHost): Promise<void> {
  await waitFor("the receiver and the silence", () =>
    on.run("ringrift notify | grep on-call && ringrift silences | grep 'new cables'"),
  );
}

/** As a host that has burnt: its programs do not leave, and nothing of them stays. */
async function lose(...numbers: readonly number[]): Promise<void> {
  const end =
    "systemctl kill --signal KILL 'ringrift-*.service'; systemctl stop 'ringrift-*'; ringrift down --data";
  await Promise.all(numbers.map((each) => server(each).run(end)));
}

/** On a terminal, since the command asks back. */
function reset(on: DebianHost, reply = "yes"): Promise<string> {
  return on.run(`
    cat > reset.sh <<'END'\n${commands("Disaster recovery", 2)}\nEND
    : > screen
    (until grep -q 'Type yes\\|Script done' screen; do sleep 0.1; done; echo ${reply}) |
      script --quiet --flush --return --command 'sh reset.sh' screen`);
}

describe("the commands of the manual for the list of servers", () => {
  it("make three servers of one, without a restart of the first or of an agent", async () => {
    server(1).copyIn(release, releaseName);
    await gpuHost().run(lineIn(await server(1).run(commandsOf("install", "1. ")[0] ?? "")));
    await server(1).run(`
      ringrift notify add webhook http://127.0.0.1:9/ --name on-call
      ringrift silence --node gpu-1 --for 2h --reason 'new cables'`);
    const pids = () => hosts.run(["server-1", "gpu-1"], "systemctl show --property=MainPID 'ringrift-*'");
    const before = await pids();
    const printed = await server(1).run(withFunction(commands("Scaling up")));
    expect(printed).toContain("sudo ringrift servers add 10.0.0.2");
    expect(printed).toContain("server-3-server was added");
    await clusterOf(1, 2, 3);
    expect(await pids()).toEqual(before);
    expect(await server(3).run(commands("Server list"))).toContain("3 servers and can tolerate 1 failure");
    expect(await server(1).run("ringrift down --dry-run")).toContain("servers remove server-1-server");
    await expectDecisions(server(3));
  });

  it("make five of three", async () => {
    await server(1).run(withFunction(commands("Scaling up", 1)));
    await clusterOf(1, 2, 3, 4, 5);
  });

  it("take back a host with an empty disk, and remove dead servers", async () => {
    await lose(4, 5);
    await server(1).run(withFunction("new_server 10.0.0.4"));
    await waitFor("the server", () => server(1).run("ringrift servers | grep 'server-4-server .*voting'"));
    await lose(4);
    await server(2).run("ringrift servers remove server-4-server; ringrift servers remove 10.0.0.5");
    await clusterOf(1, 2, 3);
  });

  it("accept the present list in their settings", async () => {
    const list = [1, 2, 3].map((each) => `ws://10.0.0.${each}:8790/mesh`).join();
    for (const each of [1, 2, 3]) await server(each).run(`ringrift up --set servers=${list}`);
    await clusterOf(1, 2, 3);
  });

  it("replace a dead server, which is the only one in the settings of the GPU host", async () => {
    await lose(1);
    await server(2).run(withFunction(commands("Replacing a failed server")));
    await clusterOf(2, 3, 4);
    await expectDecisions(server(4));
    await gpuHost().run("systemctl restart ringrift-agent");
    await clusterOf(2, 3, 4);
    expect(await gpuHost().run("grep /mesh$ /etc/ringrift/ringrift.yaml")).toBe("- ws://10.0.0.1:8790/mesh");
    expect(JSON.parse(await gpuHost().run("ringrift up --json"))).toMatchObject({ notes: [] });
    const doctor = await gpuHost().run("ringrift doctor || true");
    expect([doctor.includes("10.0.0.4:8790"), doctor.includes("10.0.0.1:8790")]).toEqual([true, false]);
  });

  it("make a backup, and one server of three", async () => {
    await server(2).run(commands("Backup"));
    await server(2).run(commands("Scaling down"));
    await clusterOf(2);
    await expectDecisions(server(2));
  });

  it("let a survivor go on alone, but only after a yes", async () => {
    await server(2).run(withFunction("new_server 10.0.0.3; ringrift servers add 10.0.0.3"));
    await clusterOf(2, 3);
    await lose(3);
    await waitFor("no leader", () => server(2).run("ringrift servers | grep 'Quorum requires 2'"));
    await expect(reset(server(2), "no")).rejects.toThrow("No changes were made");
    await reset(server(2));
    await clusterOf(2);
    await expectDecisions(server(2));
  });

  it("bring a cluster back from a backup that is older than that reset", async () => {
    await lose(2);
    await server(2).run(commands("Disaster recovery"));
    await reset(server(2));
    await clusterOf(2);
    await expectDecisions(server(2));
    await server(2).run("systemctl is-active ringrift-agent");
  });

  it("bring it back from the backup on another host, which the GPU hosts join", async () => {
    await lose(2);
    cpSync(server(2).path("ringrift-backup.tar.gz"), server(5).path("ringrift-backup.tar.gz"));
    await server(5).run(commands("Disaster recovery").replace("10.0.0.2", "10.0.0.5"));
    await reset(server(5));
    await gpuHost().run(lineIn(await server(5).run("ringrift up")));
    await waitFor("the GPU host", () => server(5).run("ringrift members | grep 'gpu-1 .*alive'"));
    await expectDecisions(server(5));
  });

  it("begin anew without a backup", async () => {
    await lose(5);
    const printed = await server(5).run(commands("Disaster recovery", 1));
    await reset(server(5));
    await gpuHost().run(lineIn(printed));
    await clusterOf(5);
  });
});
