import { createSqliteStore, type HistoryMinute } from "@ringrift/history";
import { nodeSeries } from "@ringrift/history/internal";
import type { ListedEvent } from "@ringrift/protocol";

/**
 * What the history of 2,000 nodes costs a program: `node --expose-gc history-load.ts FILE` prints it. Each minute has one row of each
 * node and 300 events; in every tenth minute all nodes fail at once.
 */
export interface HistoryCost {
  /** CPU time of all threads for one minute of history. */
  readonly cpuSecondsPerMinute: number;
  /** Of each ten minutes: the CPU time of the longest turn of the main thread's event loop. */
  readonly longestTurnsMs: readonly number[];
  /** The same for a loop without history, which shows what the machine adds. */
  readonly longestIdleTurnsMs: readonly number[];
}

const nodes = Array.from({ length: 2000 }, (_, index) => `gpu-${String(index).padStart(4, "0")}`);
const store = createSqliteStore({
  path: process.argv[2] ?? "",
  onProblem: (problem) => {
    throw new Error(problem);
  },
});
await store.open();
const startedAt = Math.floor(Date.now() / 60_000) * 60 - 30 * 86_400;
let number = 0;
let minute = 0;

function nextEvents(): readonly ListedEvent[] {
  return Array.from({ length: minute % 10 === 9 ? nodes.length : 300 }, (_, index) => {
    number += 1;
    const seq = (startedAt + minute * 60) * 1000 + index;
    const data = { nodeId: nodes[(number * 7) % nodes.length], reason: "no answer from its agent for 30 s" };
    const identity = { emitter: "server-1", start: 1, number };
    return { seq, ...identity, time: seq / 1000, epoch: "1.7", name: "NODE_DOWN", data };
  });
}
function nextMinute(): HistoryMinute {
  const list = Float32Array.from(nodes, (_, index) => ((index + minute) % 100) / 100);
  const nodeValues = Object.fromEntries(Object.keys(nodeSeries).map((name) => [name, list]));
  return { time: startedAt + minute * 60, cluster: { score: 90, nodes: 2000 }, nodes, nodeValues };
}

/** Stores ten minutes, then asks for some of it. `prepared` is called once the data is made, which is no work of the store. */
async function tenMinutes(prepared: () => void): Promise<void> {
  for (let count = 0; count < 10; count += 1) {
    const events = nextEvents();
    const measured = nextMinute();
    minute += 1;
    prepared();
    store.append(events, [{ emitter: "server-1", start: 1, upTo: number }]);
    store.addMinute(measured);
    // Answers once all is stored.
    await store.ofStart("server-1", 1, number - 1, 1);
  }
  await store.query({ limit: 1000 });
  const day = { from: startedAt, to: startedAt + 86_400 };
  await store.series({ ...day, node: "gpu-0007", names: Object.keys(nodeSeries) });
}

const warmUpRounds = 3;
const rounds = 15;
for (let round = 0; round < warmUpRounds; round += 1) await tenMinutes(() => {});
const before = process.cpuUsage();
for (let round = 0; round < rounds; round += 1) await tenMinutes(() => {});
const { user, system } = process.cpuUsage(before);

const pause = new Int32Array(new SharedArrayBuffer(4));
/** The system brings the time of a thread up to date when it pauses. The time of other programs on its core is not in it. */
function mainThreadMs(): number {
  Atomics.wait(pause, 0, 0, 0.02);
  const used = process.threadCpuUsage();
  return (used.user + used.system) / 1000;
}
let longest = 0;
let turnFrom = mainThreadMs();
let isOver = false;
function turn(): void {
  const now = mainThreadMs();
  longest = Math.max(longest, now - turnFrom);
  turnFrom = now;
  if (!isOver) setImmediate(turn);
}
setImmediate(turn);
const longestIdleTurnsMs: number[] = [];
const longestTurnsMs: number[] = [];
for (let round = 0; round < rounds; round += 1) {
  longest = 0;
  await new Promise((resolve) => setTimeout(resolve, 500));
  longestIdleTurnsMs.push(longest);
}
for (let round = 0; round < rounds; round += 1) {
  longest = 0;
  await tenMinutes(() => {
    // Else what this program made would be cleaned up in a turn of the store.
    gc?.({ type: "minor" });
    turnFrom = mainThreadMs();
  });
  longestTurnsMs.push(longest);
}
isOver = true;
await store.close();
const cost: HistoryCost = {
  cpuSecondsPerMinute: (user + system) / 1e6 / (rounds * 10),
  longestTurnsMs,
  longestIdleTurnsMs,
};
console.log(JSON.stringify(cost));
