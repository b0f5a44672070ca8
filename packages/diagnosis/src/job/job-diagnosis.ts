// core: pure

import { hangText } from "@ringrift/presentation/internal";
import {
  durationText,
  type JobDiagnosis,
  type JobHang,
  type JobOutcome,
  type LinkedFault,
  type OutputStatus,
} from "@ringrift/protocol/internal";
import { describeFinding, findingKind } from "../core/description.ts";
import type { Cause, JobEvidence } from "./cause.ts";
import { failureAdvice } from "./failure-advice.ts";
import { collectEvidence, findCause } from "./job-cause.ts";

const maxFaults = 4;
const hiddenState = "The Slurm job state was not read: PrivateData=jobs hides it from the agent";

const unreadOutput: Readonly<Record<Exclude<OutputStatus, "read">, string>> = {
  disabled: "reading it is disabled (readJobOutput)",
  not_a_file: "it goes to a terminal, a pipe or another node, or the agent lacks CAP_SYS_PTRACE",
  unreadable: "the agent could not read the file",
  shared: "another job writes to the same file",
  missed: "the agent was not running",
};

/** Why an attempt failed, from the records of all its nodes. It never acts on the result. */
export function diagnoseJob(parts: readonly JobOutcome[], hang?: JobHang): JobDiagnosis {
  const evidence = collectEvidence(parts, hang);
  const cause = findCause(evidence);
  const { verdict, summary, kind, rank, node } = cause;
  return {
    verdict,
    summary,
    kind,
    rank,
    node,
    evidence: listEvidence(evidence, cause),
    advice: failureAdvice(cause, parts),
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
  const isLogDeciding = log.deciding[0] !== undefined && findingKind(log.deciding[0]) === cause.kind;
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
