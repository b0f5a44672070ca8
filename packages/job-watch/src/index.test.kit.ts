// For the tests of other packages. Not included in the tarball.

export type { GpuSample } from "./ranks/gpu-load.ts";
export type { KnownRank, RankReading } from "./ranks/known-rank.ts";
export { nextRanks } from "./ranks/next-ranks.test.kit.ts";
export { toNodeRuns } from "./ranks/next-ranks.ts";
export { readingOf, statusAt } from "./ranks/rank.test.kit.ts";
export { parseStatusFile } from "./ranks/status-file.ts";
