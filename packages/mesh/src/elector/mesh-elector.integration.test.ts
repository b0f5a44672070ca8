import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defaultElectionTiming } from "@ringrift/consensus";
import { createSeededRandom, type SeededRandom } from "@ringrift/consensus/test-kit";
import type { ElectionMessage } from "@ringrift/protocol";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { MeshElector } from "./mesh-elector.ts";

let directory: string;
let now: number;
const electors = new Map<string, MeshElector>();
/** Voters whose messages, in and out, are lost. */
const cut = new Set<string>();
/** For whom each voter voted, by voter and term, as its messages show. */
const votes = new Map<string, string>();

function noteVote(self: string, to: string, message: ElectionMessage): void {
  const isOwn = message.type === "vote";
  if (!isOwn && !(message.type === "vote_reply" && message.granted)) return;
  const key = `${self} in term ${message.term}`;
  const candidate = isOwn ? self : to;
  expect(votes.get(key) ?? candidate, key).toBe(candidate);
  votes.set(key, candidate);
}

/** Lets the disk of a voter refuse its vote, as one that is full does, or take it again. */
function setDisk(id: string, takes: boolean): void {
  const inItsPlace = join(directory, id, `vote-${id}.json.new`);
  if (takes) rmSync(inItsPlace, { recursive: true, force: true });
  else mkdirSync(inItsPlace, { recursive: true });
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "ringrift-elector-"));
  now = 10_000;
  electors.clear();
  cut.clear();
  votes.clear();
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

async function start(self: string, voters: readonly string[]): Promise<MeshElector> {
  const elector = new MeshElector({
    self,
    servers: voters.map((voter) => ({ voter, url: `ws://${voter}/mesh` })),
    mayVote: () => true,
    unwanted: () => [],
    dataDir: join(directory, self),
    timing: defaultElectionTiming,
    now: () => now,
    wallMs: () => Date.UTC(2026, 5, 1),
    random: () => voters.indexOf(self) / voters.length,
    send: (to: string, message: ElectionMessage) => {
      noteVote(self, to, message);
      const linked = !cut.has(self) && !cut.has(to);
      if (linked) electors.get(to)?.receive(self, message);
    },
    log: () => undefined,
  });
  await elector.start(() => undefined);
  electors.set(self, elector);
  for (const peer of voters) if (peer !== self) elector.linkUp(peer);
  return elector;
}

/** Lets virtual milliseconds pass in ticks of 50 ms. */
function pass(ms: number): void {
  for (const end = now + ms; now < end; ) {
    now += 50;
    for (const elector of electors.values()) elector.tick();
    const holders = [...electors.values()].filter((elector) => elector.leaseHeld());
    expect(holders.length).toBeLessThan(2);
  }
}

function leaderOf(voters: readonly string[]): MeshElector {
  const found = voters.map((id) => electors.get(id)).find((elector) => elector?.leaseHeld() === true);
  if (found === undefined) throw new Error("no voter leads");
  return found;
}

describe("a server that leads alone", () => {
  it("keeps the value in its data directory, and knows it as agreed as soon as it leads again", async () => {
    const first = await start("a", ["a"]);
    pass(100);
    expect(await first.agree("one", "0.0")).toMatchObject({ value: "one", confirmed: true });
    await first.stop();
    const second = await start("a", ["a"]);
    expect(second.agreed()).toMatchObject({ value: "one", confirmed: false });
    pass(100);
    expect(second.agreed()).toMatchObject({ value: "one", confirmed: true });
  });

  it("refuses to write over a value that is no longer the newest", async () => {
    const elector = await start("a", ["a"]);
    pass(100);
    const { stamp } = await elector.agree("one", "0.0");
    await expect(elector.agree("two", "0.0")).rejects.toMatchObject({ code: "AGREED_MOVED" });
    expect(await elector.agree("two", stamp)).toMatchObject({ value: "two" });
  });
});

describe("three servers that vote", () => {
  const voters = ["a", "b", "c"];

  async function startAll(): Promise<void> {
    for (const id of voters) await start(id, voters);
    pass(8_000);
  }

  it("all know what was agreed, and go on from it under the next leader and after all were restarted", async () => {
    await startAll();
    await leaderOf(voters).agree("one", "0.0");
    pass(500);
    for (const elector of electors.values())
      expect(elector.agreed()).toMatchObject({ value: "one", confirmed: true });
    const [led] = [...electors].find(([, elector]) => elector.leaseHeld()) ?? [""];
    electors.delete(led);
    pass(8_000);
    const next = leaderOf(voters);
    expect(await next.agree("two", next.agreed().stamp)).toMatchObject({ value: "two", confirmed: true });
    electors.clear();
    await startAll();
    pass(500);
    for (const elector of electors.values())
      expect(elector.agreed()).toMatchObject({ value: "two", confirmed: true });
  });

  it("know that nothing was agreed yet once they have a leader, and confirm nothing without one", async () => {
    for (const id of voters) await start(id, voters);
    for (const elector of electors.values()) expect(elector.agreed().confirmed).toBe(false);
    pass(8_000);
    for (const elector of electors.values())
      expect(elector.agreed()).toEqual({ value: "", stamp: "0.0", confirmed: true });
    await leaderOf(voters).agree("one", "0.0");
    pass(500);
    for (const id of voters) cut.add(id);
    pass(8_000);
    for (const elector of electors.values())
      expect(elector.agreed()).toMatchObject({ value: "one", confirmed: false });
  });

  it("refuse a write of who does not lead, and change nothing", async () => {
    await startAll();
    const follower = [...electors.values()].find((elector) => !elector.leaseHeld());
    await expect(follower?.agree("one", "0.0")).rejects.toMatchObject({ code: "NO_LEADER" });
    pass(500);
    expect(follower?.agreed().value).toBe("");
  });

  it("leave the outcome unknown when the leader loses its lead before a majority answers", async () => {
    await startAll();
    const leader = leaderOf(voters);
    const [led] = [...electors].find(([, elector]) => elector === leader) ?? [""];
    cut.add(led);
    const outcome = expect(leader.agree("one", "0.0")).rejects.toMatchObject({ code: "NOT_AGREED" });
    pass(8_000);
    await outcome;
    expect(leaderOf(voters).agreed().value).toBe("");
    expect(leader.agreed()).toMatchObject({ value: "one", confirmed: false });
    cut.clear();
    pass(8_000);
    expect(leader.agreed().value).toBe("");
  });

  it("end a write with an unknown outcome when they stop", async () => {
    await startAll();
    const leader = leaderOf(voters);
    for (const id of voters) cut.add(id);
    const outcome = expect(leader.agree("one", "0.0")).rejects.toMatchObject({ code: "NOT_AGREED" });
    await leader.stop();
    await outcome;
  });
});

describe("a server whose disk refuses its vote", () => {
  const voters = ["a", "b", "c"];
  const leads = (): boolean => [...electors.values()].some((elector) => elector.leaseHeld());

  it("starts, says so and does not vote, and votes within 10 s once the disk takes it", async () => {
    for (const id of voters) await start(id, voters);
    pass(8_000);
    for (const id of ["a", "b"]) {
      await electors.get(id)?.stop();
      setDisk(id, false);
      await start(id, voters);
    }
    pass(8_000);
    expect(leads()).toBe(false);
    expect(electors.get("a")?.view()).toMatchObject({
      cannotSave: true,
      detail: expect.stringContaining("cannot save its vote"),
    });
    setDisk("a", true);
    pass(10_000);
    expect(leads()).toBe(true);
    expect(electors.get("a")?.view()).toMatchObject({ cannotSave: false });
    expect(electors.get("b")?.leaseHeld()).toBe(false);
  });

  it("has no leader to follow where it is alone, and leads once the disk takes its vote", async () => {
    setDisk("a", false);
    await start("a", ["a"]);
    pass(8_000);
    expect(leads()).toBe(false);
    setDisk("a", true);
    pass(5_000);
    expect(leads()).toBe(true);
  });

  it("names the disk error when it cannot store a change", async () => {
    await start("a", ["a"]);
    pass(5_000);
    setDisk("a", false);
    await expect(leaderOf(["a"]).agree("one", "0.0")).rejects.toThrow(/failed to store the change.*EEXIST/);
  });

  /** One thing that goes wrong, or right again. */
  async function disturb(id: string, random: SeededRandom): Promise<void> {
    if (random.chance(0.6)) setDisk(id, random.chance(0.5));
    else if (random.chance(0.5)) {
      await electors.get(id)?.stop();
      await start(id, voters);
    } else if (!cut.delete(id)) cut.add(id);
  }

  it.each([1, 2, 3, 4, 5, 6, 7, 8])(
    "never votes twice in a term, however often disks fail and servers restart (seed %i)",
    async (seed) => {
      const random = createSeededRandom(seed);
      for (const id of voters) await start(id, voters);
      for (let round = 0; round < 40; round += 1) {
        pass(random.between(50, 4_000));
        await disturb(random.pick(voters), random);
      }
      for (const id of voters) setDisk(id, true);
      cut.clear();
      pass(15_000);
      expect(leads()).toBe(true);
    },
  );
});
