// core: pure
import { createFault, type Fault, type StageReport } from "@ringrift/protocol";
import {
  advise,
  type CircuitStatus,
  durationText,
  jobText,
  type Remedy,
  shellWord,
} from "@ringrift/protocol/internal";

/** A fault for each stage that is overdue. */
export function stageFaults(stages: readonly StageReport[]): readonly Fault[] {
  return stages
    .filter(({ state }) => state === "degraded")
    .map((report) =>
      createFault("stage_overdue", `stage:${report.stage}`, summaryOf(report), {
        ...adviceOf(report),
        evidence: report.reason,
      }),
    );
}

/** The catalog's remedy is for a trainer that names no job. */
function adviceOf({ source = "", jobs: [job] = [] }: StageReport): { readonly remedy?: Remedy } {
  const [kind, ...rest] = source.split(" ");
  const name = rest.join(" ");
  if (kind === "folder")
    return { remedy: [advise.task(`Check the process that writes to ${name} on NODE.`)] };
  if (kind === "command")
    return { remedy: [advise.task(`Run ${shellWord(name)} on NODE and check its output.`)] };
  // Users name their containers, and an action is trusted: commands and drain advice are read from it.
  return job === undefined || job.kind === "user" || !/^[\w./-]*$/.test(job.id)
    ? {}
    : { remedy: [advise.task(`Inspect ${jobText(job)} on NODE.`)] };
}

// It names the limit and not the age, so that the text stays the same while the stage is overdue.
function summaryOf(report: StageReport): string {
  const { stage, limitSeconds } = report;
  const isOverdue = (age: number | null): boolean => age !== null && age > limitSeconds;
  const missing = isOverdue(report.progressAgeSeconds)
    ? "made no progress"
    : isOverdue(report.successAgeSeconds)
      ? "had no successful run"
      : isOverdue(report.dataAgeSeconds)
        ? "had no new data"
        : "reported no progress, success or data";
  return `Stage ${stage} ${missing} for more than ${durationText(limitSeconds)}`;
}

/** A fault for each stage that failed so often in a row that its circuit breaker opened. */
export function circuitFaults(
  circuits: readonly CircuitStatus[],
  stages: readonly StageReport[] = [],
): readonly Fault[] {
  return circuits
    .filter(({ state }) => state !== "closed")
    .map(({ name, critical }) => {
      const report = stages.find(({ stage }) => stage === name);
      const evidence = report?.failure?.text ?? "";
      return createFault("stage_failing", `stage:${name}`, `Stage ${name} is failing repeatedly`, {
        severity: critical ? "critical" : "warning",
        ...(report === undefined ? {} : adviceOf(report)),
        ...(evidence === "" ? {} : { evidence }),
      });
    });
}
