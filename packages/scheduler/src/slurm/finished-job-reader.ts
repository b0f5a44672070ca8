import type { FinishedJob } from "@ringrift/protocol/internal";
import { bulkPauseSeconds, queryEach } from "../query-pacing.ts";
import { failedWith, type SlurmCall, slurmRecords } from "./commands.ts";
import { finishedFormat, parseFinishedJob } from "./finished-job.ts";
import { jobTimeoutMs, readJobStates, scope, unknownJob, withMarker } from "./queries.ts";
import { singleQueriesWithin } from "./rate-limit.ts";

const finishedStates = "--states=FAILED,COMPLETED";
/** Above this number of new jobs, one bulk query replaces the individual ones. */
const maxSingleQueries = 200;
const concurrency = 4;

/**
 * Reads the jobs that have finished within `MinJobAge`. The reader returns its previous result if a bulk query is needed
 * but not yet allowed, and throws SchedulerError.
 */
export function createFinishedJobReader(
  call: SlurmCall,
  nowSeconds: () => number,
): () => Promise<readonly FinishedJob[]> {
  /** Only the jobs that Slurm still lists. Null for one that PrivateData hides. */
  let known = new Map<string, FinishedJob | null>();
  let bulkAfter = Number.NEGATIVE_INFINITY;

  async function query(...filter: string[]): Promise<FinishedJob[]> {
    const [marked, marker] = withMarker({ ...call, timeoutMs: jobTimeoutMs });
    const commandLine = ["squeue", ...scope, "--noheader", finishedStates, finishedFormat, ...filter];
    const jobs: FinishedJob[] = [];
    try {
      for await (const record of slurmRecords(marked, commandLine, marker))
        jobs.push(...[parseFinishedJob(record) ?? []].flat());
    } catch (error) {
      if (!failedWith(error, unknownJob)) throw error;
    }
    return jobs;
  }

  async function readNew(ids: readonly string[] | null): Promise<readonly FinishedJob[] | null> {
    if (ids !== null && ids.length <= singleQueriesWithin(call.budget?.limit, maxSingleQueries))
      return (await queryEach(ids, concurrency, (id) => query(`--jobs=${id}`))).flat();
    const start = nowSeconds();
    if (start < bulkAfter) return null;
    // squeue filters by state only after it has downloaded the whole queue.
    return await query().finally(() => {
      bulkAfter = start + bulkPauseSeconds(nowSeconds() - start);
    });
  }

  return async () => {
    const states = await readJobStates(call, finishedStates);
    const listed = states && [...states].flatMap(([id, state]) => (state === "COMPLETING" ? [] : id));
    const found = await readNew(listed?.filter((id) => !known.has(id)) ?? null);
    if (found !== null)
      known = new Map([
        ...(listed ?? []).map((id) => [id, known.get(id) ?? null] as const),
        ...found.map((job) => [job.id, job] as const),
      ]);
    return [...known.values()].filter((job) => job !== null);
  };
}
