// core: pure
import type { NodeHealth, NodeRun } from "@ringrift/protocol";
import { type JobOutcome, jobOwnerOf } from "@ringrift/protocol/internal";
import { requeueSafety } from "./runs/job-requeue.ts";

/** Records for the jobs of a node that is down, which its agent cannot send. Its own record later replaces them. */
export function lostParts(
  node: Pick<NodeHealth, "id" | "runs">,
  nowSeconds: number,
  wallSeconds: number,
): readonly JobOutcome[] {
  return node.runs
    .filter(
      ({ kind, ranks }) =>
        kind !== "unknown" && ranks.some(({ process, pid }) => process !== "ended" && pid !== 0),
    )
    .map((run) => ({
      nodeId: node.id,
      job: jobOwnerOf(run),
      startedAt: run.startedAt === null ? null : run.startedAt + wallSeconds - nowSeconds,
      gpus: new Set(run.ranks.flatMap(({ gpu }) => gpu ?? [])).size,
      ranks: run.ranks.length,
      failed: null,
      first: null,
      reason: `${node.id} stopped responding.`,
      ...lastProgress(run, wallSeconds - nowSeconds),
      command: run.command,
      firstExitAt: wallSeconds,
      endedAt: wallSeconds,
      lastSeenAt: wallSeconds,
      world: run.world,
      ...(run.meeting !== undefined && { meeting: run.meeting }),
      rankIds: run.ranks.flatMap(({ rank }) => rank ?? []),
      ...(run.requeue && { requeue: requeueSafety([run]) }),
      scheduler: null,
      nodeLoss: "down",
      faults: [],
      output: "missed",
      logs: [],
    }));
}

function lastProgress(
  { ranks, log }: NodeRun,
  aheadSeconds: number,
): Pick<JobOutcome, "step" | "loss" | "checkpoint" | "log"> {
  const all = ranks.flatMap(({ progress }) => progress ?? []);
  const logged = all.length === 0 ? log : undefined;
  const sources = logged === undefined ? all : [logged];
  const [saved] = sources.flatMap(({ checkpoint }) => checkpoint ?? []).sort((a, b) => b.at - a.at);
  return {
    step: all.length === 0 ? null : Math.min(...all.map(({ step }) => step)),
    loss: sources.flatMap(({ loss }) => loss ?? [])[0] ?? null,
    checkpoint: saved === undefined ? null : { step: saved.step, at: saved.at + aheadSeconds },
    ...(logged && { log: { step: logged.step, epoch: logged.epoch } }),
  };
}
