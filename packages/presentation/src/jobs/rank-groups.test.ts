import type { JobRank } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { groupRanks } from "./rank-groups.ts";

const rank = (number: number | null, fields: Partial<JobRank> = {}): JobRank => ({
  node: "gpu-1",
  rank: number,
  pid: 100 + (number ?? 0),
  gpu: 0,
  tone: "ok",
  doing: "waiting for other ranks",
  doingSince: 1000,
  process: "running",
  step: 18_204,
  ownSeconds: 0.1,
  gpuUse: 1,
  watts: 120,
  usualWatts: 640,
  ...fields,
});
const stopped = {
  tone: "critical",
  doing: "loading data",
  process: "stopped",
  gpuUse: 0,
  watts: 94,
} as const;

describe("rank groups", () => {
  it("show an outlier, and all other ranks as one row with ranges", () => {
    const [first, others, ...more] = groupRanks([
      rank(37, stopped),
      rank(0, { gpuUse: 0.98, watts: 131, step: 18_205 }),
      rank(1, { doing: "loading data" }),
      rank(2),
    ]);
    expect(first).toMatchObject({ name: "rank 37", doing: "loading data", doingSince: 1000, gpuUse: "0%" });
    expect(others).toMatchObject({
      name: "3 others",
      doing: "waiting for other ranks",
      doingSince: null,
      step: "18204 to 18205",
      gpuUse: "98 to 100%",
      power: "120 to 131 W (usually 640 W)",
    });
    expect(more).toEqual([]);
  });

  it("merge outliers with the same state, and name the first ones", () => {
    const odd = [4, 5, 6, 7, 8].map((number) => rank(number, stopped));
    const names = (ranks: readonly JobRank[]) => groupRanks(ranks).map(({ name }) => name);
    expect(names([...odd, rank(0)])).toEqual(["ranks 4, 5, 6 and 2 more", "rank 0"]);
    expect(names(odd.slice(0, 2))).toEqual(["ranks 4 and 5"]);
    expect(names([rank(null, stopped)])).toEqual(["process 100"]);
    expect(names([rank(0)])).toEqual(["rank 0"]);
  });

  it("omit unknown values", () => {
    const [all] = groupRanks([1, 2].map((number) => rank(number, { step: null, gpuUse: null, watts: null })));
    expect(all).toMatchObject({ name: "2 ranks", step: "", gpuUse: "", power: "" });
  });
});
