// core: pure
import { jobKey } from "@ringrift/jobs";
import type { NodeHealth } from "@ringrift/protocol";

/** Evaluating this many ranks takes tens of milliseconds. */
const minBatchRanks = 2048;
/** A large cluster is evaluated every 2 s, and a round must end within the sampling interval. */
const maxBatches = 6;

/** One sample of every running job, spread over several ticks so that it delays no heartbeat. */
export interface SampleRound {
  readonly keys: ReadonlySet<string>;
  /** Job IDs. There is always at least one batch. */
  readonly batches: string[][];
}

export function planSampleRound(nodes: readonly Pick<NodeHealth, "id" | "runs" | "retired">[]): SampleRound {
  const keys = new Set<string>();
  const ranks = new Map<string, number>();
  let total = 0;
  for (const { id, runs } of nodes.filter(({ retired }) => retired === null))
    for (const run of runs) {
      keys.add(jobKey(run, id));
      ranks.set(run.id, (ranks.get(run.id) ?? 0) + run.ranks.length);
      total += run.ranks.length;
    }
  const batchRanks = Math.max(minBatchRanks, (total + 1) / maxBatches);
  let before = 0;
  const batches = Map.groupBy(ranks.keys(), (id) => {
    const batch = Math.floor(before / batchRanks);
    before += ranks.get(id) ?? 0;
    return batch;
  });
  return { keys, batches: batches.size === 0 ? [[]] : [...batches.values()] };
}
