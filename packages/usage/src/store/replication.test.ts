import { randomBytes } from "node:crypto";
import { type UsageMessage, usagePartLength } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { replicate } from "../index.test.kit.ts";
import { emptyBlock } from "../ledger/block.ts";
import { dayId } from "../ledger/periods.ts";
import { at, memoryStore, node, record, totals } from "../ledger.test.kit.ts";
import { BufferedBlocks } from "./buffered-blocks.ts";
import { UsageReplication } from "./replication.ts";

const nodes = [node("gpu-1")];
const version = { id: at(0), observed: 5, revision: 5, nonce: 5 };

function startServer() {
  const [store, clock] = [memoryStore(), { now: 100 }];
  const sent: (UsageMessage & { readonly to: string | undefined })[] = [];
  const replication = new UsageReplication({
    store: new BufferedBlocks(store),
    roomBytes: () => 0,
    send: (message, to) => sent.push({ ...message, to }),
    nowSeconds: () => clock.now,
    wallSeconds: () => at(1),
  });
  const offer = (peer: string, ...blocks: Partial<typeof version>[]): Promise<void> =>
    replication.receive(peer, { kind: "blocks", blocks: blocks.map((block) => ({ ...version, ...block })) });
  return { store, clock, sent, replication, offer };
}

it.each([
  [{}, false],
  [{ observed: 6, revision: 1, nonce: 1 }, true],
  [{ observed: 4, revision: 9, nonce: 9 }, false],
  [{ revision: 6, nonce: 1 }, true],
  [{ revision: 4, nonce: 9 }, false],
  [{ nonce: 6 }, true],
  [{ nonce: 4 }, false],
])("orders copies by observed time, then revision, then nonce: %j wins: %s", async (other, wins) => {
  const { store, offer, replication } = startServer();
  await store.put({ ...emptyBlock(at(0), at(0)), ...version });
  await offer("a", other);
  expect(replication.missing()).toEqual(wins ? [at(0)] : []);
  await store.put({ ...emptyBlock(at(0), at(0.5)), ...version, ...other });
  expect(await store.headers()).toMatchObject([{ since: at(wins ? 0.5 : 0) }]);
});

it("keeps observed time when a leader with an outdated copy has recorded a gap", async () => {
  const [a, b] = [memoryStore(), memoryStore()];
  await record(a, [0, 1], nodes);
  await replicate([a, b], at(1));
  await record(a, [4], nodes);
  await record(b, [4, 5], nodes, 1);
  await replicate([a, b], at(5));
  for (const store of [a, b]) expect(await totals(store, 5)).toEqual({ free: 40 });
});

it("counts the rest of an hour as unknown if its better copy ends early", async () => {
  const [a, b] = [memoryStore(), memoryStore()];
  await record(a, [0, 0.75], nodes);
  await record(b, [0.5, 1.25], nodes);
  await replicate([a, b], at(1.25));
  await record(b, [1.5, 1.75], nodes);
  await record(b, [2], nodes);
  await replicate([a, b], at(2));
  for (const store of [a, b]) expect(await totals(store, 2)).toEqual({ free: 14, unknown: 2 });
  expect(await a.get(at(0))).toMatchObject({
    observed: 2700,
    recorded: 3600,
    state: { observedSince: at(1) },
  });
});

it("downloads the hours of the last 8 days and older days up to 400, newest first", async () => {
  const { offer, replication, sent } = startServer();
  const day = (ago: number): number => dayId(at(-24 * ago));
  const wanted = [day(400), day(9), at(-24 * 8)];
  await offer("a", ...[...wanted, day(401), day(8), at(-24 * 8 - 1)].map((id) => ({ id })));
  expect(replication.missing()).toEqual(wanted.toReversed());
  expect(sent).toEqual([{ kind: "pull", id: at(-24 * 8), offset: 0, to: "a" }]);
});

it("gives up on a silent peer after 10 s, and continues with the others", async () => {
  const { offer, replication, sent, clock } = startServer();
  await offer("a", {}, { id: at(-1) });
  await offer("b", { id: at(-2) });
  for (const [seconds, missing] of [
    [10, 3],
    [1, 1],
  ] as const) {
    clock.now += seconds;
    replication.tick();
    expect(replication.missing()).toHaveLength(missing);
  }
  expect(sent.map(({ to }) => to)).toEqual(["a", "b"]);
});

const lastPart = { kind: "part", id: at(0), offset: 0, data: "", isLast: true } as const;

it("ignores unrequested parts, and then fetches the best copy that was announced meanwhile", async () => {
  const { offer, replication, sent } = startServer();
  for (const [peer, observed] of Object.entries({ a: 5, b: 7, c: 6 })) await offer(peer, { observed });
  await replication.receive("b", lastPart);
  for (const other of [{ id: at(1) }, { offset: 1 }])
    await replication.receive("a", { ...lastPart, ...other });
  expect(sent).toHaveLength(1);
  await replication.receive("a", lastPart);
  expect(sent.map(({ to }) => to)).toEqual(["a", "b"]);
  await expect(replication.receive("b", { ...lastPart, data: "corrupt" })).rejects.toThrow();
  expect(replication.missing()).toEqual([]);
});

it("requests at most 50 blocks per tick", async () => {
  const { offer, replication, sent } = startServer();
  const blocks = Array.from({ length: 60 }, (_, hour) => ({ id: at(-hour) }));
  await offer("a", ...blocks);
  for (const block of blocks) await replication.receive("a", { ...lastPart, ...block });
  expect(sent).toHaveLength(50);
  replication.tick();
  expect(sent).toHaveLength(51);
});

it("transfers one consistent copy of a block that changes between its parts", async () => {
  const [a, b] = [memoryStore(), memoryStore()];
  const block = emptyBlock(at(0), at(0));
  const state = { ...block.state, schedulerProblem: randomBytes(usagePartLength).toString("base64") };
  await a.put({ ...block, state });
  await replicate([a, b], at(1), ({ kind }) => {
    if (kind === "part") void a.put({ ...block, revision: 1 });
    return true;
  });
  expect(await b.headers()).toMatchObject([{ revision: 0 }]);
});
