// core: pure
import type { AdviceStep, JobOwner, PastJob } from "@ringrift/protocol";
import {
  type JobOutcome,
  operatorStep,
  ownerStep,
  resumeAfterInvalidLoss,
  shellWord,
} from "@ringrift/protocol/internal";
import type { Cause } from "./cause.ts";

/** More faulty nodes are an incident, which has its own alert. The restart still avoids all of them. */
const maxNodeSteps = 4;

/** The steps after a failure, before the state of the job and its nodes is considered. */
export function failureAdvice(cause: Cause, parts: readonly JobOutcome[]): readonly AdviceStep[] {
  const steps = stepsFor(cause, parts);
  if (!parts.some(({ loss }) => typeof loss === "string")) return steps;
  const [step] = parts.flatMap((part) => part.validCheckpointStep ?? []).sort((a, b) => a - b);
  // The advice for a job that the scheduler stopped is to resume from the last checkpoint.
  return [
    ...(cause.verdict === "scheduler" ? [] : steps),
    ownerStep("fix_job", resumeAfterInvalidLoss(step)),
  ];
}

/** A resubmitted job must also avoid the nodes on which its earlier attempts failed. */
export function withEarlierFaultyNodes(job: PastJob, earlier: readonly PastJob[]): PastJob {
  const { diagnosis, kind } = job;
  const before = earlier.flatMap(
    (each) => each.diagnosis?.advice.flatMap((step) => step.faultyNodes ?? []) ?? [],
  );
  if (diagnosis === undefined || before.length === 0) return job;
  const advice = diagnosis.advice.map((step) =>
    step.type === "restart_job" && step.faultyNodes
      ? restartWithout([...new Set([...before, ...step.faultyNodes])], kind)
      : step,
  );
  return { ...job, diagnosis: { ...diagnosis, advice } };
}

/** The diagnosis, without the nodes of earlier attempts that no longer need to be avoided. */
export function withoutRecoveredNodes(
  { diagnosis, kind, nodes }: PastJob,
  hasRecovered: (node: string) => boolean,
): PastJob["diagnosis"] {
  const isSuspect = (node: string): boolean => nodes.includes(node) || !hasRecovered(node);
  const advice = diagnosis?.advice.map((step) =>
    step.type === "restart_job" && step.faultyNodes?.every(isSuspect) === false
      ? restartWithout(step.faultyNodes.filter(isSuspect), kind)
      : step,
  );
  return diagnosis && advice && { ...diagnosis, advice };
}

function stepsFor(cause: Cause, parts: readonly JobOutcome[]): readonly AdviceStep[] {
  const { verdict, node, action, isLocal, faultyNodes = node === null ? [] : [node] } = cause;
  const own = stepsOfCause(cause);
  const readOutput = ownerStep(
    "task",
    "Show the deciding lines of the job's output.",
    "ringrift diagnose OUTPUT_FILE",
  );
  const named = faultyNodes.slice(0, maxNodeSteps);
  const inspect = named.map((id) =>
    operatorStep("task", `Check ${id} for faults.`, `ringrift node ${shellWord(id)}`),
  );
  if (verdict === "scheduler") return own;
  if (verdict === "job") return parts.some(({ logs }) => logs.length > 0) ? [...own, readOutput] : own;
  if (verdict === "unknown") return [...own, readOutput];
  if (verdict !== "node" && !isLocal) return action === null ? [...inspect, ...own] : [...own, ...inspect];
  if (faultyNodes.length === 0)
    return [
      operatorStep("task", "Find the failed node.", "ringrift nodes --bad"),
      ...(own.length > 0 ? own : [ownerStep("restart_job", "Resubmit the job on other nodes.")]),
    ];
  const kind = parts[0]?.job.kind;
  const cordon = (kind === "kubernetes" ? named : []).map((id) => ({
    ...operatorStep("drain", `Cordon ${id}.`, `ringrift drain ${shellWord(id)}`),
    faultyNodes: [id],
  }));
  return [...cordon, restartWithout(faultyNodes, kind), ...inspect];
}

function stepsOfCause({ verdict, kind, action, isHang, resubmits }: Cause): readonly AdviceStep[] {
  const isResubmission =
    resubmits || ((verdict === "node" || verdict === "scheduler") && !isHang && kind !== "requeued");
  return [
    ...(action === null ? [] : [ownerStep(isResubmission ? "restart_job" : "fix_job", action)]),
    ...(isHang || verdict === "storage" ? [ownerStep("restart_job", "After the fix, restart the job.")] : []),
  ];
}

function restartWithout(faultyNodes: readonly string[], kind: JobOwner["kind"] | undefined): AdviceStep {
  const text =
    kind === "slurm"
      ? `Resubmit with \`--exclude=${faultyNodes.map((id) => shellWord(id)).join(",")}\`.`
      : `${kind === "kubernetes" ? "Unless its controller replaces the pods, restart" : "Restart"} the job on a node other than ${faultyNodes.join(", ")}.`;
  return { ...ownerStep("restart_job", text), faultyNodes };
}
