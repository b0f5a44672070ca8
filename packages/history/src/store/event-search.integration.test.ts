import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ListedEvent } from "@ringrift/protocol";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { createEventReader } from "./event-reader.ts";
import { appendSteps } from "./event-table.ts";
import { createHistoryFile } from "./history-file.ts";
import { RecentEvents } from "./recent-events.ts";
import { schema } from "./schema.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-search-"));
const file = createHistoryFile({
  path: join(directory, "history.db"),
  version: 1,
  schema,
  spareBytes: 0,
  timeLimitMs: 60_000,
  retryMs: 0,
  onReplaced: expect.unreachable,
});
const reader = createEventReader(file, new RecentEvents(1));
const timeOf = (index: number): number => 1_800_000_000 + 600 * index;
/** Every fifth one arrived a week late. */
const events = Array.from(
  { length: 6000 },
  (_, index): ListedEvent => ({
    ...{ seq: 1000 * timeOf(index), emitter: "a", start: 1, number: index + 1, epoch: null },
    time: timeOf(index % 5 === 0 ? index - 1000 : index),
    name: `E${index % 3}`,
    data: { nodeId: `n${index % 2}`, kind: `k${index % 7}` },
  }),
);
beforeAll(async () => void (await file.run(appendSteps({ events, starts: [], now: 0, lacksEvents: false }))));
afterAll(async () => {
  await file.close();
  rmSync(directory, { recursive: true });
});

it("finds the same events in windows as in one scan", async () => {
  const time = fc.nat(6000).map(timeOf);
  const queries = fc.record(
    {
      ...{ since: time, until: time, after: time.map((at) => 1000 * at) },
      ...{
        node: fc.constant("n0"),
        kind: fc.constant("k0"),
        names: fc.subarray(["E0", "E1", "none"], { minLength: 1 }),
      },
      limit: fc.constantFrom(3, 1500, 9000),
    },
    { requiredKeys: ["limit"] },
  );
  const unfiltered: (typeof queries extends fc.Arbitrary<infer Query> ? Query : never)[] = [
    { limit: 9000 },
    { limit: 9000, after: 0 },
    { limit: 9000, until: timeOf(4000) },
    { limit: 9000, names: ["E0", "E1"] },
    { limit: 9000, node: "n0" },
  ];
  for (const query of [...unfiltered, ...(await fc.sample(queries, { seed: 106, numRuns: 100 }))]) {
    const { since = 0, until = 2e9, after, node, kind, names, limit } = query;
    const all = events
      .filter(({ seq, time }) => seq > (after ?? 0) && time >= since && time <= until)
      .filter(
        ({ name, data }) =>
          names?.includes(name) !== false &&
          (node ?? data.nodeId) === data.nodeId &&
          (kind ?? data.kind) === data.kind,
      )
      .map(({ seq }) => seq);
    expect(
      (await reader.query(query)).map(({ seq }) => seq),
      JSON.stringify(query),
    ).toEqual(after === undefined ? all.slice(-limit) : all.slice(0, limit));
  }
});

it("splits a search without matches, and stops it when it is canceled", async () => {
  const read = vi.spyOn(file, "read");
  await reader.query({ kind: "none", limit: 1 });
  expect(read).toHaveBeenCalledTimes(6);
  const client = new AbortController();
  const canceled = reader.query({ kind: "none", limit: 1, signal: client.signal });
  client.abort();
  await canceled;
  expect(read).toHaveBeenCalledTimes(8);
});

it("runs a write ahead of queued reads", async () => {
  const reads = Array.from({ length: 20 }, () =>
    file.read({ sql: "select id from word where text = 'new'" }),
  );
  await reads[0];
  await file.run([{ sql: "insert into word (text) values ('new')" }]);
  expect((await Promise.all(reads)).at(-1)?.id).toHaveLength(1);
});
