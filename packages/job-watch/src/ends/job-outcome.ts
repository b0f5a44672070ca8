// core: pure

import { diagnoseJob, diagnoseLogs, isFresh, showsFailure } from "@ringrift/diagnosis/internal";
import {
  checkpointBeforeInvalidLoss,
  type JobOutcome,
  type LinkedFault,
  type LogFinding,
  type LogProgress,
  type OutputStatus,
} from "@ringrift/protocol/internal";
import { isRank, type KnownRank, killedForMemory } from "../ranks/known-rank.ts";
import { describeRunEnd, type EndReason, type RunEnd } from "../ranks/run-end.ts";
import { requeueEvidence } from "../ranks/run-requeue.ts";

/** The record of an attempt on this node, without the node's name. */
export type Outcome = Omit<JobOutcome, "nodeId">;

/** What was found in the output of a run. */
export interface RunOutput {
  readonly status: OutputStatus;
  readonly logs: readonly (readonly LogFinding[])[];
  /** Only if no rank reported steps. */
  readonly progress?: LogProgress;
}

/** Everything that is known about a run whose ranks have exited. */
export interface Exit {
  readonly group: readonly KnownRank[];
  readonly hasRestarted: boolean;
  readonly output: RunOutput;
  readonly faults: readonly LinkedFault[];
  readonly said: EndReason | null;
  /** Slurm hides the job from this agent. */
  readonly isHidden?: boolean;
  readonly isRequeued?: boolean;
}

/** Servers discard an event of more than 8,000 characters. The other fields can take 4,400. */
const maxLogsLength = 3300;
const nodeRestarted: EndReason = { failed: true, reason: "The node restarted." };

export function composeOutcome({
  group: exited,
  hasRestarted,
  output,
  faults,
  said,
  ...flags
}: Exit): Outcome {
  const isKilled = ({ pid }: KnownRank): boolean =>
    faults.some(({ kind, subject }) => kind === "out_of_memory" && subject === `process:${pid}`);
  const group = exited.map((rank) => (isKilled(rank) ? { ...rank, end: killedForMemory } : rank));
  const exits = group.map(({ processAt }) => processAt);
  const worlds = group.flatMap(({ world }) => world ?? []);
  const meeting = group.find((rank) => rank.meeting !== undefined)?.meeting;
  const pods = new Set(group.flatMap(({ pod }) => pod?.name.slice(pod.name.indexOf("/") + 1) ?? []));
  const firstExitAt = Math.min(...exits);
  const standingFaults = faults.filter((fault) => fault.link === "node" && !isFresh(fault, { firstExitAt }));
  // A launch that failed before it used a GPU is listed after the scripts that started it.
  const main = group.find(({ status }) => status !== null) ?? group.find(isRank) ?? group.at(-1);
  const outcome: Outcome = {
    ...describeRunEnd(group, said ?? (hasRestarted ? nodeRestarted : null)),
    ...(output.progress && fromLog(output.progress, group)),
    ...invalidLossOf(group, output.progress, firstExitAt),
    ...lastActivity(group, output.progress),
    command: main?.command.slice(0, 200) ?? "",
    pid: Math.min(...group.map(({ pid }) => pid)),
    firstExitAt,
    endedAt: Math.max(...exits),
    lastSeenAt: Math.max(...group.map(({ aliveAt }) => aliveAt)),
    world: worlds.length === 0 ? null : Math.max(...worlds),
    ...(meeting !== undefined && { meeting }),
    rankIds: [...new Set(group.flatMap(({ rank }) => rank ?? []))].sort((a, b) => a - b).slice(0, 128),
    ...(pods.size > 0 && { pods: [...pods].slice(0, 8) }),
    ...(main?.owner.kind === "slurm" && { requeue: requeueEvidence(group) }),
    scheduler: said?.scheduler ?? null,
    ...flags,
    ...(hasRestarted && { nodeLoss: "restarted" }),
    faults: faults.filter((fault) => !standingFaults.includes(fault)),
    ...(standingFaults.length > 0 && { standingFaults }),
    output: output.status,
    logs: fitting(output.logs),
  };
  // A rank's own report of a clean exit outranks any text in its output.
  const isClean = group.every(({ end }) => end === "");
  const failed = !isClean && showsFailure(outcome) ? true : outcome.failed;
  if (failed !== true) {
    const logs = said?.scheduler?.state === "preempted" ? outcome.logs : [];
    return { ...outcome, loss: lastLoss(outcome, output.progress), logs };
  }
  const { rank } = diagnoseJob([{ ...outcome, failed, nodeId: "" }]);
  const isVictim = rank !== null && outcome.first?.rank !== rank;
  return { ...outcome, failed, first: isVictim ? null : outcome.first };
}

/** A single overflow is recorded only where it cannot be taken for the cause of a failure or a preemption. */
function lastLoss({ failed, loss }: Outcome, log: LogProgress | undefined): Outcome["loss"] {
  return failed === false ? (log?.unconfirmedLoss ?? loss) : loss;
}

function fromLog(
  { step, epoch, loss, checkpoint }: LogProgress,
  group: readonly KnownRank[],
): Partial<Pick<Outcome, "loss" | "checkpoint" | "log">> {
  if (group.some(({ status }) => status?.progress != null)) return { loss };
  const isEmpty = step === null && loss === null && checkpoint === null;
  return { loss, checkpoint, ...(!isEmpty && { log: { step, ...(epoch !== undefined && { epoch }) } }) };
}

function lastActivity(
  group: readonly KnownRank[],
  log: LogProgress | undefined,
): Pick<Outcome, "lastStepAt" | "gpuWorkedAt" | "hasFinished"> {
  const steps = [log, ...group.map(({ status }) => status?.progress)].flatMap((each) => each?.stepAt ?? []);
  const work = group.flatMap(({ gpuWork }) => gpuWork?.sampledAt ?? []);
  return {
    ...(steps.length > 0 && { lastStepAt: Math.round(Math.max(...steps)) }),
    ...(log?.hasFinished && { hasFinished: true }),
    ...(work.length > 0 && { gpuWorkedAt: Math.round(Math.max(...work)) }),
  };
}

function invalidLossOf(
  group: readonly KnownRank[],
  log: LogProgress | undefined,
  exitAt: number,
): Pick<Outcome, "invalidLossSeconds" | "validCheckpointStep"> {
  const reported = group.flatMap(({ status }) => status?.progress ?? []);
  const valid = log?.validCheckpoint ?? checkpointBeforeInvalidLoss(reported);
  const since = log?.invalidLossSince ?? Math.min(...reported.flatMap((one) => one.invalidLossSince ?? []));
  return {
    ...(Number.isFinite(since) && { invalidLossSeconds: Math.round(exitAt - since) }),
    ...(valid !== null && { validCheckpointStep: valid.step }),
  };
}

/** The released form of the record. It has no field for the cause, so that goes into `reason`. */
export function toRunEnd(outcome: Outcome): RunEnd {
  const { startedAt, gpus, ranks, failed, first, step, loss, checkpoint } = outcome;
  const { arrayId: _, ...job } = outcome.job;
  const needsCause = failed === true && !first?.how && outcome.nodeLoss === undefined;
  const { verdict, summary } = diagnoseJob([{ ...outcome, nodeId: "" }]);
  const isInReason = outcome.reason !== undefined && (verdict === "unknown" || verdict === "scheduler");
  const reason = [needsCause && !isInReason ? summary : "", outcome.reason ?? ""].filter(Boolean).join("; ");
  return {
    job,
    startedAt,
    gpus,
    ranks,
    failed,
    first,
    ...(reason !== "" && { reason }),
    step,
    loss,
    checkpoint,
  };
}

/** The logs that fit into an event, starting with those that decide the verdict. */
function fitting(logs: RunOutput["logs"]): RunOutput["logs"] {
  const { deciding } = diagnoseLogs(logs);
  const weight = (log: readonly LogFinding[]): number => Number(deciding.some((one) => log.includes(one)));
  let length = 0;
  return logs
    .filter((log) => log.length > 0)
    .toSorted((a, b) => weight(b) - weight(a))
    .filter((log) => {
      length += JSON.stringify(log).length;
      return length <= maxLogsLength;
    });
}
