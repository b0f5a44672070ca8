import type { NodeRun } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { planSampleRound } from "./sample-round.ts";

/** Nodes with 8 ranks each, in jobs of 16 nodes. */
const fleet = (count: number) =>
  Array.from({ length: count }, (_, index) => ({
    id: `n${index}`,
    retired: null,
    runs: [{ kind: "slurm", id: String(index >> 4), ranks: Array(8) } as unknown as NodeRun],
  }));

it.each([
  [0, 1],
  [256, 1],
  [512, 2],
  [4096, 6],
])("samples each job of %i nodes once, in %i batches", (nodes, count) => {
  const { keys, batches } = planSampleRound(fleet(nodes));
  expect(batches).toHaveLength(count);
  expect(batches.flat()).toEqual(Array.from({ length: nodes / 16 }, (_, index) => String(index)));
  expect(keys.size).toBe(nodes / 16);
});
