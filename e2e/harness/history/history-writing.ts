import { createSqliteStore } from "@ringrift/history";

/**
 * Writes events and minutes of 500 nodes until it is killed, and prints the number of each event that is stored for certain:
 * `node history-writing.ts FILE START`.
 */
const [path = "", start = "1"] = process.argv.slice(2);
const emitter = "server-1";
const store = createSqliteStore({ path, onProblem: (problem) => console.log(`problem: ${problem}`) });
const nodes = Array.from({ length: 500 }, (_, index) => `gpu-${index}`);
const gpuUse = new Float32Array(nodes.length).fill(0.9);
let lastSeq = Math.max((await store.open()).lastSeq, Date.now());
const firstMinute = Date.now() / 1000;

for (let number = 1; ; number += 20) {
  const upTo = number + 19;
  const events = Array.from({ length: 20 }, (_, index) => ({
    seq: ++lastSeq,
    emitter,
    start: Number(start),
    number: number + index,
    time: lastSeq / 1000,
    epoch: "1.1",
    name: "NODE_DOWN",
    data: { nodeId: `gpu-${index}`, reason: "no response" },
  }));
  store.append(events, [{ emitter, start: Number(start), upTo }]);
  store.addMinute({
    time: firstMinute + number * 3,
    cluster: { score: 90 },
    nodes,
    nodeValues: { gpuUse },
  });
  // It is answered from the file alone.
  const [last] = await store.ofStart(emitter, Number(start), upTo - 1, 1);
  if (last !== undefined) console.log(`stored ${last.number}`);
}
