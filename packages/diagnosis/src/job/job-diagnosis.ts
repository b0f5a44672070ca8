// core: pure
import { durationText, type JobAdvice, type JobOwner } from "@ringrift/protocol";
import {
  hangText,
  type JobDiagnosis,
  type JobHang,
  type JobOutcome,
  type LinkedFault,
  type OutputStatus,
  resumeAfterInvalidLoss,
  shellWord,
} from "@ringrift/protocol/internal";
import { describeFinding } from "../core/description.ts";
import { type Cause, collectEvidence, findCause, type JobEvidence } from "./job-cause.ts";

const maxFaults = 4;
const hiddenState = "The Slurm job state was not read: PrivateData=jobs hides it from the agent";

const unreadOutput: Readonly<Record<Exclude<OutputStatus, "read">, string>> = {
  disabled: "reading it is disabled (readJobOutput)",
  not_a_file: "it goes to a terminal, a pipe or another node, or the agent lacks CAP_SYS_PTRACE",
  unreadable: "the agent could not read the file",
  shared: "another job writes to the same file",
  missed: "the agent was not running, or is too old to read it",
};

/** Why an attempt failed, from the records of all its nodes. It never acts on the result. */
export function diagnoseJob(parts: readonly JobOutcome[], hang?: JobHang): JobDiagnosis {
  const evidence = collectEvidence(parts, hang);
  const cause = findCause(evidence);
  const { verdict, summary, rank, node } = cause;
  return {
    verdict,
    summary,
    rank,
    node,
    evidence: listEvidence(evidence, cause),
    advice: parts.some(({ loss }) => typeof loss === "string")
      ? adviceAfterInvalidLoss(cause, parts)
      : adviceFor(cause, parts),
  };
}

/** The node fault that decides the verdict, if one does. */
export function decidingFault(part: JobOutcome): LinkedFault | undefined {
  return findCause(collectEvidence([part])).fault;
}

function hangEvidence(hang: JobHang, parts: readonly JobOutcome[]): string {
  const seconds = Math.max(hang.detectedAt, ...parts.map(({ lastSeenAt }) => lastSeenAt)) - hang.since;
  return `Stuck for ${durationText(seconds)}${hang.step === null ? "" : ` after step ${hang.step}`}: ${hangText(hang)}`;
}

function listEvidence({ parts, log, hang, faults }: JobEvidence, cause: Cause): readonly string[] {
  const ofFaults = faults.slice(0, maxFaults).map(({ fault, part }) => {
    const scope =
      fault.link === "node"
        ? "affects the whole node"
        : fault.rank === null
          ? "hit this job"
          : `hit rank ${fault.rank}`;
    return `${part.nodeId}: ${fault.summary}; ${scope}`;
  });
  const lost = parts.filter(({ nodeLoss }) => nodeLoss !== undefined);
  const ofNodes = lost
    .slice(0, maxFaults)
    .map(
      ({ nodeId, nodeLoss }) =>
        `${nodeId} ${nodeLoss === "down" ? "stopped responding" : "restarted"} while the job was running`,
    );
  const ofLogs = log.deciding.flatMap((finding) => {
    const summary = describeFinding(finding)?.summary;
    return summary === undefined
      ? []
      : `Output${finding.rank === null ? "" : ` of rank ${finding.rank}`}: ${summary}`;
  });
  const omitted = Math.max(0, faults.length - maxFaults) + Math.max(0, lost.length - maxFaults);
  const ofNode = [...ofFaults, ...ofNodes, ...(omitted === 0 ? [] : [`Further node faults: ${omitted}`])];
  const ofScheduler = new Set(
    parts.flatMap(({ scheduler, nodeLoss, reason }) => (scheduler || !nodeLoss ? (reason ?? []) : [])),
  );
  const isLogDeciding =
    log.deciding[0] !== undefined && describeFinding(log.deciding[0])?.summary === cause.summary;
  return [
    ...(hang ? [hangEvidence(hang, parts)] : []),
    ...(isLogDeciding ? [...ofLogs, ...ofNode] : [...ofNode, ...ofLogs]),
    ...ofScheduler,
    ...(parts.some(({ isHidden }) => isHidden) && !parts.some(({ scheduler }) => scheduler)
      ? [hiddenState]
      : []),
    ...outputNote(parts, ofLogs.length),
  ];
}

function outputNote(parts: readonly JobOutcome[], findings: number): readonly string[] {
  const statuses = parts.filter(({ nodeLoss }) => nodeLoss === undefined).map(({ output }) => output);
  const [status] = statuses;
  if (status === undefined) return [];
  if (status === "read" || statuses.includes("read"))
    return findings === 0 ? ["The end of the output contains no known error"] : [];
  return [`The output was not read: ${unreadOutput[status]}`];
}

function adviceFor(
  { verdict, node, action, isLocal }: Cause,
  parts: readonly JobOutcome[],
): readonly JobAdvice[] {
  const own = action === null ? [] : [{ text: action, command: null }];
  const inspect =
    node === null ? [] : [{ text: `Check ${node} for faults.`, command: `ringrift node ${shellWord(node)}` }];
  const readOutput = {
    text: "Show the deciding lines of the job's output.",
    command: "ringrift diagnose OUTPUT_FILE",
  };
  if (verdict === "scheduler") return own;
  if (verdict === "job") return parts.some(({ logs }) => logs.length > 0) ? [...own, readOutput] : own;
  if (verdict === "unknown") return [...own, readOutput];
  if (verdict !== "node" && !isLocal) return [...own, ...inspect];
  if (node !== null) return [avoid(node, parts[0]?.job.kind), ...inspect];
  return [
    ...own,
    { text: "Find the failed node, then resubmit the job without it.", command: "ringrift nodes --bad" },
  ];
}

function adviceAfterInvalidLoss(cause: Cause, parts: readonly JobOutcome[]): readonly JobAdvice[] {
  // The advice for a job that the scheduler stopped is to resume from the last checkpoint.
  const others = cause.verdict === "scheduler" ? [] : adviceFor(cause, parts);
  const [step] = parts.flatMap((part) => part.validCheckpointStep ?? []).sort((a, b) => a - b);
  return [...others, { text: resumeAfterInvalidLoss(step), command: null }];
}

function avoid(node: string, kind: JobOwner["kind"] | undefined): JobAdvice {
  if (kind === "slurm") return { text: `Resubmit with \`--exclude=${shellWord(node)}\`.`, command: null };
  if (kind !== "kubernetes") return { text: `Restart the job on a node other than ${node}.`, command: null };
  return { text: `Cordon ${node}, then restart the job.`, command: `ringrift drain ${shellWord(node)}` };
}
