import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { agreedLeader, compareEpochs } from "../harness/cluster/agreement.ts";
import type { Cluster, Member } from "../harness/cluster/cluster.ts";
import type { Observers } from "../harness/cluster/observers.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { startWatchedCluster } from "../harness/cluster/watched-cluster.ts";

let cluster: Cluster;
let all: readonly Member[];
let observers: Observers;
const small = mkdtempSync(join(tmpdir(), "ringrift-small-disk-"));
beforeAll(async () => {
  // A file system of its own, since root may write wherever a mode forbids it.
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=64k", "tmpfs", small]);
  ({ cluster, all, observers } = await startWatchedCluster({ servers: 3, agents: 1 }));
});
afterAll(async () => {
  await cluster?.stop();
  execFileSync("umount", [small]);
  rmSync(small, { recursive: true });
});
afterEach(() => {
  expect(observers.termsWithTwoLeaders()).toEqual([]);
});

interface Roles {
  readonly leader: Member;
  readonly follower: Member;
  readonly other: Member;
  readonly epoch: string;
}

async function roles(): Promise<Roles> {
  const { id, epoch } = await agreedLeader(all, cluster.servers);
  await observers.everyoneAlive();
  const leader = cluster.servers.find((server) => server.id === id);
  const [follower, other] = cluster.servers.filter((server) => server !== leader);
  if (leader === undefined || follower === undefined || other === undefined) throw new Error("no server");
  return { leader, follower, other, epoch };
}

function start(server: Member, changes: Readonly<Record<string, string>> = {}): void {
  server.start(changes);
  observers.listen(server);
}

async function saysItCannotVote(server: Member): Promise<void> {
  await waitFor(`${server.id} to say that it cannot vote`, async () =>
    (await readyText(server)).includes("cannot save its vote to disk") ? true : null,
  );
}

async function votesAgain(server: Member): Promise<void> {
  const isAble = async (): Promise<true | null> =>
    (await readyText(server)).includes("cannot save its vote") ? null : true;
  await waitFor(`${server.id} to vote again by itself`, isAble, undefined, 10_000);
}

async function readyText({ url }: Member): Promise<string> {
  return await (await fetch(`${url}/ready`)).text();
}

/** Where a server keeps what its vote rests on. */
function fileOf(server: Member, name: string): string {
  return join(server.dataDir, "health-server", server.id, name);
}

function voteFileOf(server: Member): string {
  return fileOf(server, `vote-${encodeURIComponent(new URL(server.url).host)}.json`);
}

// The steps build on one another.
describe("the data directory of one of three servers", () => {
  it.each(["vote", "generation", "voters"] as const)(
    "with a torn %s file changes neither leader nor epoch; its server says so and votes again",
    async (which) => {
      const { leader, follower, epoch } = await roles();
      expect(await follower.program.kill("SIGTERM")).toBe(0);
      const path = which === "vote" ? voteFileOf(follower) : fileOf(follower, `${which}.json`);
      const whole = readFileSync(path);
      writeFileSync(path, whole.subarray(0, whole.length / 2));
      start(follower);
      expect(await agreedLeader(all, cluster.servers)).toEqual({ id: leader.id, epoch });
      await waitFor("the leader to show the fault", async () => {
        const node = (await leader.status()).nodes.find(({ id }) => id === follower.id);
        return node?.faults.some(({ evidence }) => evidence?.includes(path) === true) ? true : null;
      });
      await waitFor("a whole file again", async () => (existsSync(path) ? true : null));
    },
  );

  it("that was wiped starts no election when its server is back", async () => {
    const { leader, follower, epoch } = await roles();
    expect(await follower.program.kill("SIGKILL")).toBe("SIGKILL");
    rmSync(follower.dataDir, { recursive: true });
    start(follower);
    expect(await agreedLeader(all, cluster.servers)).toEqual({ id: leader.id, epoch });
    await waitFor("it to keep a vote again", async () =>
      follower.program.output().includes("is now a voter") ? true : null,
    );
  });

  it("that was wiped gives no vote while a server is away that may know of an earlier one", async () => {
    const { leader, follower, other, epoch } = await roles();
    expect(await other.program.kill("SIGTERM")).toBe(0);
    expect(await follower.program.kill("SIGKILL")).toBe("SIGKILL");
    rmSync(follower.dataDir, { recursive: true });
    start(follower);
    await waitFor("it to say why it does not vote", async () => {
      const ready = await fetch(`${follower.url}/ready`);
      return (await ready.text()).includes("has no saved vote") ? true : null;
    });
    // The leader hears no majority and steps down. Several elections could follow in this time.
    await new Promise((resolve) => setTimeout(resolve, 4_000));
    await waitFor("nobody to lead", async () => {
      const seen = await Promise.all([leader, follower, ...cluster.agents].map((member) => member.status()));
      return seen.every(({ cluster: { leaderId } }) => leaderId === null) ? true : null;
    });
    start(other);
    const after = await agreedLeader(all, cluster.servers);
    expect(compareEpochs(after.epoch, epoch)).toBeGreaterThan(0);
  });

  it("that is read-only at the start keeps its server from voting until it can be written", async () => {
    const { leader, follower, epoch } = await roles();
    expect(await follower.program.kill("SIGTERM")).toBe(0);
    execFileSync("mount", ["-o", "remount,ro", small]);
    start(follower, { RINGRIFT_DATA_DIR: small });
    await saysItCannotVote(follower);
    execFileSync("mount", ["-o", "remount,rw", small]);
    await votesAgain(follower);
    expect(await agreedLeader(all, cluster.servers)).toEqual({ id: leader.id, epoch });
  });

  it("whose disk is full keeps its server from voting, not from running; it says so, and votes again once there is room", async () => {
    const { leader, follower, other, epoch } = await roles();
    const ballast = join(small, "ballast");
    expect(() => writeFileSync(ballast, Buffer.alloc(1024 * 1024))).toThrow("ENOSPC");
    expect(await leader.program.kill("SIGTERM")).toBe(0);
    await saysItCannotVote(follower);
    expect(follower.program.output()).toContain("Free up disk space for the data directory");
    expect((await fetch(`${follower.url}/health`)).status).toBe(200);
    start(leader);
    // Two of three can vote, and the full one is none of them.
    const able = [leader, other, ...cluster.agents];
    const after = await agreedLeader(able, [leader, other]);
    expect(compareEpochs(after.epoch, epoch)).toBeGreaterThan(0);
    expect((await follower.status()).cluster.leaderId).not.toBe(follower.id);
    rmSync(ballast);
    await votesAgain(follower);
    await agreedLeader(all, cluster.servers);
  });
});
