// core: pure

import type { JobAdvice, JobOwner } from "@ringrift/protocol";
import { checkpointBeforeInvalidLoss, resumeAfterInvalidLoss, shellWord } from "@ringrift/protocol/internal";
import { slowAdvice } from "../speed/slow-advice.ts";
import type { JobRequeue } from "./job-requeue.ts";
import type { JudgedRun } from "./judge-run.ts";
import { isLost, type PlacedRank, phaseOf } from "./placed-rank.ts";

/** What a person can do for a job that does not move, the first thing first. None of it ends the job. */
export function jobAdvice(
  { kind, id, arrayId }: Pick<JobOwner, "kind" | "id" | "arrayId">,
  judged: JudgedRun,
  ranks: readonly PlacedRank[],
  { target, appends }: JobRequeue = { target: arrayId ?? id, appends: false },
): readonly JobAdvice[] {
  const { motion, heldUpBy, loss, work, world } = judged;
  const warning =
    kind === "slurm" && !appends ? " Copy its output first, because a restart can overwrite it." : "";
  const restart: JobAdvice = {
    text: `${restartText(judged, ranks)}${warning}`,
    command: kind === "slurm" && target !== null ? `scontrol requeue ${shellWord(target)}` : null,
  };
  // It runs on, and whether it is worth that is for its owner to say.
  if (typeof loss === "string" && motion !== "stuck")
    return [{ text: invalidLossText(judged, ranks), command: null }];
  if (motion !== "stuck" && motion !== "may_be_stuck") return slowAdvice(judged);
  if (heldUpBy?.node === "")
    return [{ text: "Check the launcher's output on each node.", command: null }, restart];
  const held = ranks.find(({ node, pid }) => node === heldUpBy?.node && pid === heldUpBy.pid);
  if (held === undefined) return [...forMissingPods(id, ranks, world), ...forAllRanks(id, ranks)];
  if (work !== undefined) return [findLine(id, held)];
  const { node, pid, process, isHeard } = held;
  const look: JobAdvice = { text: `Inspect ${node}.`, command: `ringrift node ${shellWord(node)}` };
  if (process === "ended" || isLost(held)) return [readOutput(id, held), restart];
  if (!isHeard) return [look, restart];
  if (process === "stopped")
    return [{ text: `Resume the process on ${node}.`, command: `kill -CONT ${pid}` }];
  if (process === "disk_wait") return [look, findLine(id, held), restart];
  const phases = new Set(ranks.map(phaseOf));
  const even: JobAdvice = { text: "Check that all ranks get the same number of batches.", command: null };
  return [
    findLine(id, held),
    phases.has("done") && phases.has("step") && (held.pod === undefined || held.rank !== null) ? even : look,
    restart,
  ];
}

function restartText(judged: JudgedRun, ranks: readonly PlacedRank[]): string {
  const { checkpoint } = judged;
  if (ranks.some(({ progress }) => typeof progress?.loss === "string"))
    return `Restart the job. ${invalidLossText(judged, ranks)}`;
  return checkpoint === null ? "Restart the job." : `Restart the job from step ${checkpoint.step}.`;
}

function invalidLossText({ validCheckpoint }: JudgedRun, ranks: readonly PlacedRank[]): string {
  const saved =
    validCheckpoint ?? checkpointBeforeInvalidLoss(ranks.flatMap(({ progress }) => progress ?? []));
  return resumeAfterInvalidLoss(saved?.step);
}

function readOutput(job: string, { pod }: PlacedRank): JobAdvice {
  if (pod === undefined) return { text: "Check the job's output. The job cannot continue.", command: null };
  const command = `kubectl logs --namespace ${shellWord(job.split("/")[0] ?? "")} ${shellWord(pod)}`;
  return { text: "Check the pod's logs. The job cannot continue.", command };
}

function forMissingPods(
  job: string,
  ranks: readonly PlacedRank[],
  world: number | null,
): readonly JobAdvice[] {
  if (ranks.length >= (world ?? 0) || ranks.every(({ pod }) => pod === undefined)) return [];
  return [
    {
      text: "Check which of the job's pods are not running.",
      command: `kubectl get pods --namespace ${shellWord(job.split("/")[0] ?? "")}`,
    },
  ];
}

/** Where no rank stands out. */
function forAllRanks(job: string, ranks: readonly PlacedRank[]): readonly JobAdvice[] {
  const nodes: JobAdvice = {
    text: "Check the network and GPUs of the job's nodes.",
    command: "ringrift nodes --bad",
  };
  const first = ranks.find(({ pid, process, isHeard }) => pid > 0 && process !== "ended" && isHeard);
  if (first === undefined) return [nodes];
  const code = findLine(job, first);
  // Stacks tell mismatched collectives from a network fault.
  return first.stack === undefined && (phaseOf(first) ?? "step") === "step" ? [nodes, code] : [code, nodes];
}

function findLine(job: string, { node, pid, stack }: PlacedRank): JobAdvice {
  if (stack !== undefined && job !== "")
    return { text: "Compare the stacks of all ranks.", command: `ringrift job ${shellWord(job)} --stacks` };
  // Nobody knows the process of a rank that reports over HTTP.
  const command = `py-spy dump --nonblocking --pid ${pid === 0 ? "PID" : pid}`;
  return { text: `Capture a stack trace on ${node}.`, command };
}
