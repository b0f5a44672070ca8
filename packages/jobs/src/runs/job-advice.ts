// core: pure

import { type Audience, planJobAdvice } from "@ringrift/presentation/internal";
import type { JobOwner } from "@ringrift/protocol";
import {
  checkpointBeforeInvalidLoss,
  type JobAdvice,
  operatorStep,
  ownerStep,
  resumeAfterInvalidLoss,
  shellWord,
} from "@ringrift/protocol/internal";
import type { RunningJob } from "../running-jobs.ts";
import { slowAdvice } from "../speed/slow-advice.ts";
import type { JobRequeue } from "./job-requeue.ts";
import type { JudgedRun } from "./judge-run.ts";
import { isLost, type PlacedRank, phaseOf } from "./placed-rank.ts";

export function runningJobPlan(
  { owner, judged, run, requeue, decision }: RunningJob,
  audience?: Audience,
): readonly JobAdvice[] {
  return planJobAdvice(jobAdvice(owner, judged, run.ranks, requeue), { isRunning: true, decision }, audience);
}

/** The steps for a running job's problem, before its restart decision is considered. A restart is always last. */
export function jobAdvice(
  { kind, id, arrayId }: Pick<JobOwner, "kind" | "id" | "arrayId">,
  judged: JudgedRun,
  ranks: readonly PlacedRank[],
  { target, appends }: JobRequeue = { target: arrayId ?? id, appends: false },
): readonly JobAdvice[] {
  const { motion, loss, work, world, rasSuspect: heldUpBy = judged.heldUpBy } = judged;
  const warning =
    kind === "slurm" && !appends ? " Copy its output first, because a restart can overwrite it." : "";
  const restart = ownerStep(
    "restart_job",
    `${restartText(judged, ranks)}${warning}`,
    kind === "slurm" && target !== null ? `scontrol requeue ${shellWord(target)}` : null,
  );
  // It runs on, and whether it is worth that is for its owner to say.
  if (typeof loss === "string" && motion !== "stuck")
    return [ownerStep("restart_job", invalidLossText(judged, ranks))];
  if (motion !== "stuck" && motion !== "may_be_stuck") return slowAdvice(judged);
  if (heldUpBy?.node === "")
    return [ownerStep("inspect_job", "Check the launcher's output on each node."), restart];
  const held = ranks.find(({ node, pid }) => node === heldUpBy?.node && pid === heldUpBy.pid);
  if (held === undefined) return [...forMissingPods(id, ranks, world), ...forAllRanks(id, ranks)];
  if (work !== undefined) return [findLine(id, held)];
  const { node, pid, process, isHeard } = held;
  const inspect = operatorStep("task", `Inspect ${node}.`, `ringrift node ${shellWord(node)}`);
  if (process === "ended" || isLost(held)) return [readOutput(id, held), restart];
  if (!isHeard) return [inspect, restart];
  if (process === "stopped")
    return [ownerStep("resume_job", `Resume the process on ${node}.`, `kill -CONT ${pid}`)];
  if (process === "disk_wait") return [inspect, findLine(id, held), restart];
  const phases = new Set(ranks.map(phaseOf));
  const even = ownerStep("fix_job", "Check that all ranks get the same number of batches.");
  return [
    findLine(id, held),
    phases.has("done") && phases.has("step") && (held.pod === undefined || held.rank !== null)
      ? even
      : inspect,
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
  if (pod === undefined) return ownerStep("inspect_job", "Check the job's output. The job cannot continue.");
  const command = `kubectl logs --namespace ${shellWord(job.split("/")[0] ?? "")} ${shellWord(pod)}`;
  return ownerStep("inspect_job", "Check the pod's logs. The job cannot continue.", command);
}

function forMissingPods(
  job: string,
  ranks: readonly PlacedRank[],
  world: number | null,
): readonly JobAdvice[] {
  if (ranks.length >= (world ?? 0) || ranks.every(({ pod }) => pod === undefined)) return [];
  return [
    ownerStep(
      "inspect_job",
      "Check which of the job's pods are not running.",
      `kubectl get pods --namespace ${shellWord(job.split("/")[0] ?? "")}`,
    ),
  ];
}

/** Where no rank stands out. */
function forAllRanks(job: string, ranks: readonly PlacedRank[]): readonly JobAdvice[] {
  const nodes = operatorStep(
    "task",
    "Check the network and GPUs of the job's nodes.",
    "ringrift nodes --bad",
  );
  const first = ranks.find(({ pid, process, isHeard }) => pid > 0 && process !== "ended" && isHeard);
  if (first === undefined) return [nodes];
  const code = findLine(job, first);
  // Stacks tell mismatched collectives from a network fault.
  return first.stack === undefined && (phaseOf(first) ?? "step") === "step" ? [nodes, code] : [code, nodes];
}

function findLine(job: string, { node, pid, stack }: PlacedRank): JobAdvice {
  if (stack !== undefined && job !== "")
    return operatorStep(
      "inspect_job",
      "Compare the stacks of all ranks.",
      `ringrift job ${shellWord(job)} --stacks`,
    );
  // Nobody knows the process of a rank that reports over HTTP.
  const command = `py-spy dump --nonblocking --pid ${pid === 0 ? "PID" : pid}`;
  return operatorStep("inspect_job", `Capture a stack trace on ${node}.`, command);
}
