import { expect, it } from "vitest";
import { findRepeatOffenders, type NodeFailures } from "./repeat-offenders.ts";

type Counts = Omit<NodeFailures, "node">;
const peers = (count: number, counts: Counts): NodeFailures[] =>
  Array.from({ length: count }, (_, index) => ({ node: `peer-${index}`, ...counts }));
const named = (own: Counts, others: readonly NodeFailures[]): string[] =>
  findRepeatOffenders([{ node: "own", ...own }, ...others]).map(({ evidence }) => evidence);

it("names a node with its evidence", () => {
  expect(named({ jobs: 7, failures: 5 }, peers(1, { jobs: 20, failures: 1 }))).toEqual([
    "5 of 7 jobs failed here, 1 of 20 elsewhere",
  ]);
});

it("needs stronger evidence among more nodes", () => {
  const own = { jobs: 100, failures: 6 };
  expect(named(own, peers(1, { jobs: 100_000, failures: 1000 }))).toHaveLength(1);
  expect(named(own, peers(1000, { jobs: 100, failures: 1 }))).toEqual([]);
});

it.each<[string, Counts, NodeFailures[]]>([
  ["no peers", { jobs: 9, failures: 9 }, []],
  ["two failures", { jobs: 2, failures: 2 }, peers(3, { jobs: 500, failures: 0 })],
  ["a slightly higher rate", { jobs: 50_000, failures: 700 }, peers(3, { jobs: 50_000, failures: 500 })],
  [
    "longer jobs",
    { jobs: 7, failures: 3, jobSeconds: 1e6 },
    peers(9, { jobs: 700, failures: 2, jobSeconds: 1e6 }),
  ],
  [
    "smaller jobs",
    { jobs: 100, failures: 10, jobShares: 100 },
    peers(10, { jobs: 100, failures: 1, jobShares: 10 }),
  ],
])("does not name a node with %s", (_, own, others) => {
  expect(named(own, others)).toEqual([]);
});
