import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defaultElectionTiming } from "@ringrift/consensus";
import { createSeededRandom } from "@ringrift/consensus/test-kit";
import { type DiskFault, injectDiskFaults } from "@ringrift/files/test-kit";
import type { ElectionMessage, RingRiftError } from "@ringrift/protocol";
import { maxAgreedLength } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { MeshElector } from "./mesh-elector.ts";
import { openVoteFile } from "./vote-file.ts";

let directory: string;
let faults: Map<string, DiskFault>;
let now: number;
let voters: readonly string[];
const running = new Map<string, MeshElector>();
const inFlight: { from: string; to: string; message: ElectionMessage }[] = [];
/** Servers that keep their links, but lose all messages. */
const frozen = new Set<string>();
const unwritable = ["copy-on-write", "read-only", "io-error"] as const;

beforeEach(() => {
  directory = fs.mkdtempSync(join(tmpdir(), "ringrift-disks-"));
  faults = injectDiskFaults();
  now = 10_000;
  running.clear();
  frozen.clear();
  inFlight.length = 0;
});
afterEach(() => {
  vi.restoreAllMocks();
  fs.rmSync(directory, { recursive: true });
});

const onDisk = (id: string) => openVoteFile(join(directory, id), id, expect.unreachable).read();
const server = (id: string): MeshElector => running.get(id) ?? expect.unreachable(`${id} is down`);
const leaders = (): string[] => [...running.keys()].filter((id) => server(id).leaseHeld());
const values = (): string[] => [...running.values()].map((each) => each.agreed().value);

function fail(ids: readonly string[], fault: DiskFault): void {
  for (const id of ids) faults.set(join(directory, id), fault);
}

/** Every vote and every acknowledged stamp must be on disk before it is sent. */
function send(from: string, to: string, message: ElectionMessage): void {
  if (message.type === "vote_reply" && message.granted)
    expect(onDisk(from)).toMatchObject({ term: message.term, votedFor: to });
  const claim = `${from} ${JSON.stringify(message.type === "lead_reply" && message.stamp)}`;
  if (message.type === "lead_reply" && message.stamp && claim !== claims.get(from))
    expect(onDisk(from)?.copy).toMatchObject(message.stamp);
  claims.set(from, claim);
  inFlight.push({ from, to, message });
}
const claims = new Map<string, string>();

async function start(self: string): Promise<void> {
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
    send: (to, message) => send(self, to, message),
    log: () => undefined,
  });
  await elector.start(() => undefined);
  for (const [id, peer] of running) {
    peer.linkUp(self);
    elector.linkUp(id);
  }
  running.set(self, elector);
}

function kill(id: string): void {
  running.delete(id);
  for (const peer of running.values()) peer.linkDown(id, true);
}

function pass(ms: number): void {
  for (const end = now + ms; now < end; ) {
    now += 50;
    for (const { from, to, message } of inFlight.splice(0))
      if (!frozen.has(from) && !frozen.has(to)) running.get(to)?.receive(from, message);
    for (const elector of running.values()) elector.tick();
    if (leaders().length > 1) expect.unreachable("two leaders");
  }
}

/** Returns "stored", or the error's code and message. */
async function write(value: string): Promise<string> {
  const leader = server(leaders()[0] ?? "the leader");
  const outcome = leader.agree(value, leader.agreed().stamp).then(
    () => "stored",
    ({ code, message }: RingRiftError) => `${code} ${message}`,
  );
  pass(3_000);
  return await outcome;
}

/** Returns the leader, then the followers. */
async function startCluster(size: number, value = "before"): Promise<[string, ...string[]]> {
  voters = [..."abcde"].slice(0, size);
  for (const id of voters) await start(id);
  pass(8_000);
  if (value !== "") expect(await write(value)).toBe("stored");
  const [leader = ""] = leaders();
  return [leader, ...voters.filter((id) => id !== leader)];
}

async function restartAll(): Promise<void> {
  for (const id of voters) kill(id);
  for (const id of voters) await start(id);
  pass(8_000);
}

describe.each([1, 3])("%i servers", (size) => {
  it("store changes, restart and elect a leader on full disks", async () => {
    const [leader] = await startCluster(size, "");
    fail(voters, "full");
    for (const value of ["one", '"'.repeat(maxAgreedLength), "three", "four"])
      expect(await write(value)).toBe("stored");
    expect(leaders()).toEqual([leader]);
    await restartAll();
    expect(values()).toEqual(voters.map(() => "four"));
    expect(await write("five")).toBe("stored");
  });

  it.each(unwritable)("reject changes and keep their leader if no disk takes a write (%s)", async (fault) => {
    const [leader] = await startCluster(size);
    const { epoch } = server(leader).view();
    fail(voters, fault);
    for (const value of ["one", "two"])
      expect(await write(value)).toMatch(
        RegExp(`^NO_LEADER .*disk in ${directory}/${leader} \\(E.*nothing was changed`),
      );
    expect(leaders()).toEqual([leader]);
    expect(server(leader).view().epoch).toEqual(epoch);
    expect(server(leader).agreed()).toMatchObject({ value: "before", confirmed: true });
    faults.clear();
    pass(5_000);
    expect(values()).toEqual(voters.map(() => "before"));
    expect(await write("after")).toBe("stored");
  });
});

it("replaces a leader that is killed on full disks", async () => {
  const [leader] = await startCluster(3);
  fail(voters, "full");
  kill(leader);
  pass(5_000);
  expect(await write("after")).toBe("stored");
});

it("changes the server list on full disks after an upgrade from a version without a reserve", async () => {
  await startCluster(3);
  for (const id of voters) fs.rmSync(join(directory, id, "reserve"), { recursive: true });
  await restartAll();
  fail(voters, "full");
  const [leader = ""] = leaders();
  const removed = voters.find((id) => id !== leader);
  const servers = server(leader).list.servers.filter(({ voter }) => voter !== removed);
  server(leader).give({ type: "change", change: { servers } });
  pass(3_000);
  expect([leaders(), onDisk(leader)?.list?.servers]).toEqual([[leader], servers]);
});

it("keeps a leader that cannot save a change of the server list", async () => {
  const [leader, follower] = await startCluster(3);
  const { list } = server(leader);
  const change = { servers: list.servers.filter(({ voter }) => voter !== follower) };
  fail([leader], "read-only");
  server(leader).give({ type: "change", change });
  pass(3_000);
  expect([leaders(), server(leader).list]).toEqual([[leader], list]);
  faults.clear();
  server(leader).give({ type: "change", change });
  expect(server(leader).list.servers).toEqual(change.servers);
});

it("shows the committed value on a follower that cannot store it, and stores it later", async () => {
  const [, follower = ""] = await startCluster(3);
  fail([follower], "read-only");
  expect(await write("after")).toBe("stored");
  expect(server(follower).agreed()).toMatchObject({ value: "after", confirmed: true });
  expect(onDisk(follower)?.copy?.value).toBe("before");
  faults.clear();
  pass(3_000);
  expect(onDisk(follower)?.copy?.value).toBe("after");
});

it.each([
  [3, "before"],
  [3, ""],
  [5, "before"],
])("retracts a change that only a minority of %i can store (over %j)", async (size, before) => {
  const [leader, ...followers] = await startCluster(size, before);
  const failing = followers.slice(0, (size + 1) / 2);
  fail(failing, "read-only");
  for (const value of ["one", "two"])
    expect(await write(value)).toMatch(
      RegExp(`^NO_LEADER .*disk .* on ${failing.join(" and ")}; nothing was changed`),
    );
  expect(leaders()).toEqual([leader]);
  expect(server(leader).agreed()).toMatchObject({ value: before, confirmed: true });
  expect(voters.map((id) => onDisk(id)?.copy?.value ?? "")).toEqual(voters.map(() => before));
  faults.clear();
  pass(3_000);
  expect(values()).toEqual(voters.map(() => before));
  expect(await write("after")).toBe("stored");
});

it.each([
  ["was down", kill, /^NO_LEADER/],
  ["may have received it", (id: string) => frozen.add(id), /^NOT_AGREED .*disk/],
])("reports a retraction as certain only if the third server %s", async (_, disturb, outcome) => {
  const [leader, failing = "", third = ""] = await startCluster(3);
  fail([failing], "read-only");
  disturb(third);
  expect(await write("one")).toMatch(outcome);
  expect(leaders()).toEqual([leader]);
});

it("reports an unknown outcome if the leader cannot save the retraction", async () => {
  const [leader, ...followers] = await startCluster(3);
  fail(followers, "read-only");
  const outcome = server(leader).agree("one", server(leader).agreed().stamp);
  fail([leader], "read-only");
  pass(3_000);
  await expect(outcome).rejects.toMatchObject({ code: "NOT_AGREED" });
  expect(leaders()).toEqual([leader]);
});

it("stops voting, with an unknown outcome, if a failed save has replaced the file", async () => {
  await startCluster(1);
  vi.mocked(fs.fsyncSync).mockImplementation((file) => {
    if (fs.fstatSync(file).isDirectory()) throw new Error("EIO");
  });
  expect(await write("one")).toMatch(/^NOT_AGREED/);
  expect(leaders()).toEqual([]);
});

it("reports its disk instead of following a new leader whose copy it cannot store", async () => {
  const [leader, ...followers] = await startCluster(3);
  kill(leader);
  const elected = (): string | undefined => followers.find((id) => server(id).view().leader === id);
  while (elected() === undefined) pass(50);
  const others = followers.filter((id) => id !== elected());
  // A nearly full disk can fail once, and then take the next write.
  vi.mocked(fs.fsyncSync).mockImplementationOnce(() => {
    throw new Error("ENOSPC");
  });
  pass(500);
  expect(server(others[0] ?? "").view()).toMatchObject({ leader: null, cannotSave: true });
});

it("still reads the replicated state after a restart on a read-only disk", async () => {
  await startCluster(1);
  fail(voters, "read-only");
  await restartAll();
  expect(leaders()).toEqual([]);
  expect(server("a").agreed()).toMatchObject({ value: "before", confirmed: false });
});

it.each([1, 2, 3, 4])("loses no stored change and applies no rejected one (seed %i)", async (seed) => {
  const random = createSeededRandom(seed);
  await startCluster(seed % 2 === 0 ? 3 : 5);
  let possible = ["before"];
  for (let round = 0; round < 40; round += 1) {
    const id = random.pick(voters);
    if (random.chance(0.2)) {
      kill(id);
      await start(id);
    } else if (random.chance(0.4)) faults.delete(join(directory, id));
    else if (random.chance(0.8)) fail([id], random.pick(["full", ...unwritable] as const));
    else if (!frozen.delete(id)) frozen.add(id);
    pass(random.between(50, 2_000));
    if (leaders().length === 0) {
      faults.delete(join(directory, random.pick(voters)));
      frozen.clear();
      continue;
    }
    const { value, confirmed } = server(leaders()[0] ?? "").agreed();
    if (confirmed) expect(possible).toContain(value);
    const outcome = await write(`${round}`);
    if (outcome === "stored") possible = [`${round}`];
    else if (outcome.startsWith("NOT_AGREED")) possible.push(`${round}`);
  }
  faults.clear();
  frozen.clear();
  await restartAll();
  expect(new Set(values()).size).toBe(1);
  expect(possible).toContain(values()[0]);
});

it.each(unwritable)("a server that restarts on a %s disk keeps the cluster's epoch", async (fault) => {
  const [leader] = await startCluster(3);
  const { epoch } = server(leader).view();
  fail(voters, fault);
  kill(leader);
  await start(leader);
  pass(5_000);
  expect(server(leader).view()).toMatchObject({ epoch, leader: null, cannotSave: true });
});
