// core: pure
import { decidingFault, diagnoseJob, isFresh } from "@ringrift/diagnosis/internal";
import type { EndedJob } from "@ringrift/protocol";
import { maxEndedJobs } from "@ringrift/protocol/internal";
import type { Outcome } from "./job-outcome.ts";

const keptSeconds = 86_400;

/**
 * Derives `endedJobs` of the node report, which lets an alert name the jobs that its fault ended.
 *
 * @param outcomes Those that can still change. They replace earlier entries for the same attempt.
 */
export function nextEndedJobs(
  before: readonly EndedJob[],
  outcomes: readonly Outcome[],
  now: number,
): readonly EndedJob[] {
  const isRevised = ({ kind, id, startedAt }: EndedJob): boolean =>
    outcomes.some((each) => each.job.kind === kind && each.job.id === id && each.startedAt === startedAt);
  const kept = before.filter((job) => now - job.endedAt <= keptSeconds && !isRevised(job));
  return [...kept, ...outcomes.flatMap(endedJob)].slice(-maxEndedJobs);
}

function endedJob(outcome: Outcome): readonly EndedJob[] {
  const { job, startedAt, endedAt, gpus, ranks, failed, faults } = outcome;
  if (failed === false) return [];
  const part = { ...outcome, nodeId: "" };
  // A fault of the job's own GPU is worth naming when nothing else explains the end.
  const suspect = faults.find(
    (fault) =>
      fault.link !== "node" &&
      isFresh(fault, outcome) &&
      (fault.severity === "critical" || fault.kind === "nvlink_down"),
  );
  const cause =
    decidingFault(part) ??
    (suspect && ["unknown", "node"].includes(diagnoseJob([part]).verdict) ? suspect : undefined);
  if (cause === undefined) return [];
  const { kind, subject, severity, summary } = cause;
  return [
    {
      ...job,
      startedAt,
      gpus,
      ranks,
      failed,
      endedAt: Math.round(endedAt),
      fault: { kind, subject, severity, summary },
    },
  ];
}
