// core: pure
import type { NodeFacts, NodeReport, OpenFault } from "@ringrift/protocol";
import { shiftRuns } from "@ringrift/protocol/internal";

/** The faults as they are so many seconds after the report. */
export function aged(faults: NodeFacts["faults"], seconds: number): NodeFacts["faults"] {
  if (faults.length === 0) return faults;
  const older = (age: number): number => Math.round(age + Math.max(0, seconds));
  return faults.map((fault) => ({
    ...fault,
    ageSeconds: older(fault.ageSeconds),
    ...(fault.backSeconds === undefined ? {} : { backSeconds: older(fault.backSeconds) }),
  }));
}

export function agedStages(stages: NodeFacts["stages"], seconds: number): NodeFacts["stages"] {
  const older = (age: number | null): number | null => (age === null ? null : age + seconds);
  return stages.length === 0
    ? stages
    : stages.map(({ failure, step, loss, ...stage }) => ({
        ...stage,
        progressAgeSeconds: older(stage.progressAgeSeconds),
        successAgeSeconds: older(stage.successAgeSeconds),
        dataAgeSeconds: older(stage.dataAgeSeconds),
        ...(failure && { failure: { ...failure, ageSeconds: failure.ageSeconds + seconds } }),
        ...(step && { step: { ...step, ageSeconds: step.ageSeconds + seconds } }),
        ...(loss && { loss: { ...loss, ageSeconds: loss.ageSeconds + seconds } }),
      }));
}

/** The fault with the age that it had before the node restarted, where that is older. */
export function withOlderAge(fault: OpenFault, earlier: NodeFacts["faults"]): OpenFault {
  const before = earlier.find(({ kind, subject }) => kind === fault.kind && subject === fault.subject);
  return before !== undefined && before.ageSeconds > fault.ageSeconds
    ? { ...fault, ageSeconds: before.ageSeconds }
    : fault;
}

/** The times of jobs by this program's clock: the node's own says how long ago they were, and nothing else. */
export function inOwnTime(report: NodeReport, nowSeconds: number): NodeReport {
  const { endedJobs = [], runs = [], endedRuns } = report;
  if (endedJobs.length === 0 && runs.length === 0 && endedRuns === undefined) return report;
  const aheadSeconds = nowSeconds - report.sentAt;
  return {
    ...report,
    ...(endedJobs.length === 0
      ? {}
      : { endedJobs: endedJobs.map((job) => ({ ...job, endedAt: job.endedAt + aheadSeconds })) }),
    ...(endedRuns && { endedRuns: shiftRuns(endedRuns, aheadSeconds) }),
    ...(runs.length === 0 ? {} : { runs: shiftRuns(runs, aheadSeconds) }),
  };
}
