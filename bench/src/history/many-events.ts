import { statSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { createSqliteStore, type SqliteStore } from "@ringrift/history";
import { type Figure, median } from "../figure.ts";

const eventsOfOneDay = 27_400;
const days = 365;
const nodes = 2000;
const emitters = 500;

/** A year of events of 2,000 nodes, ten million in all: the size of the file, its opening, and one node's last day. */
export async function manyEvents(path: string): Promise<Figure[]> {
  const now = Date.now();
  await fill(path, now);
  const store = open(path);
  try {
    const openedAt = performance.now();
    await store.open();
    const openMs = performance.now() - openedAt;
    const answers: number[] = [];
    for (let node = 3; node < nodes; node += 90) {
      const askedAt = performance.now();
      const since = now / 1000 - 86_400;
      const events = await store.query({ node: `gpu-${node}`, since, limit: 1000 });
      answers.push(performance.now() - askedAt);
      if (events.length === 0) throw new Error(`no event of gpu-${node} was found`);
    }
    const gigabytes = statSync(path).size / 1e9;
    return [
      { name: "history_node_day_among_10m_events_ms", unit: "ms", value: median(answers), runs: answers },
      { name: "history_open_10m_events_ms", unit: "ms", value: openMs },
      { name: "history_10m_events_gb", unit: "GB", value: gigabytes },
    ];
  } finally {
    await store.close();
  }
}

function open(path: string): SqliteStore {
  return createSqliteStore({ path, maxBytes: 1e11, onProblem: (problem) => console.error(`  ${problem}`) });
}

/** The store writes the last day; the days before it are copies, since ten million events would take it too long. */
async function fill(path: string, now: number): Promise<void> {
  const store = open(path);
  for (let number = 0; number < eventsOfOneDay; number += 1) {
    const seq = Math.floor(now - 86_400_000 + (number * 86_400_000) / eventsOfOneDay);
    const nodeId = `gpu-${(number * 7) % nodes}`;
    const data = { nodeId, check: "gpu", state: "degraded", reason: "GPU 3 is at 91 °C, the limit is 90 °C" };
    const identity = { emitter: `server-${number % emitters}`, start: 1, number: 1e8 + number };
    store.append(
      [{ seq, ...identity, time: seq / 1000, epoch: "1.7", name: "HEALTH_CHECK_FAILED", data }],
      [],
    );
    if (number % 5000 === 0) await store.ofStart("server-0", 1, 0, 1);
  }
  await store.close();
  const database = new DatabaseSync(path);
  database.exec(
    "pragma cache_size = -1000000; pragma synchronous = off; create temp table day as select * from event",
  );
  const copy =
    database.prepare(`insert into event select seq - ? * 86400000, start, number - ? * 100000, time - ? * 86400, name,
    node, epoch, data from day`);
  for (let day = days - 1; day > 0; day -= 1) copy.run(day, day, day);
  database.close();
}
