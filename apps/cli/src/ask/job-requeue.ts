import { requeuePath, unknownCoverage } from "@ringrift/presentation/internal";
import { type JobOwner, RingRiftError } from "@ringrift/protocol";
import { type JobRequeueAnswer, jobRequeueAnswerSchema } from "@ringrift/protocol/internal";
import type { CommandLine } from "../command-line.ts";
import { getAnswer } from "./client.ts";

/** For all servers together. They query Slurm, which must not hold up the job's other details. */
const maxWaitMs = 2000;

export type RequeueStatus = Pick<JobRequeueAnswer, "coverage" | "records" | "incomplete">;

/** Undefined for a job outside Slurm, and from an agent. */
export async function fetchRequeue(line: CommandLine, job: JobOwner): Promise<RequeueStatus | undefined> {
  const path = requeuePath(job);
  if (path === null) return undefined;
  const deadline = performance.now() + Math.min(line.timeoutMs, maxWaitMs);
  try {
    const { value } = await line.ask((server) => {
      const timeoutMs = Math.max(1, Math.ceil(deadline - performance.now()));
      return getAnswer(`/${path}`, jobRequeueAnswerSchema, { ...server, timeoutMs });
    });
    return { coverage: value.coverage, records: value.records, incomplete: value.incomplete };
  } catch (error) {
    if (!(error instanceof RingRiftError)) throw error;
    if (error.code === "NOT_FOUND") return undefined;
    return { coverage: unknownCoverage, records: [], incomplete: "Restart decisions may be missing." };
  }
}
