// core: pure
import type { NodeRank } from "@ringrift/protocol";

import type { JobRun, PlacedRank } from "./placed-rank.ts";
import { type Motion, motionAtWork, workOf } from "./run-work.ts";
import { hasPeers } from "./unseen-ranks.ts";
import { valuesOf } from "./values-of.ts";

/** So long GPUs must be as they are in a job that stands still, for one that says nothing. */
export const gpusAloneSeconds = 180;

/** Whether its GPUs can show that a job without steps hangs: all their loads are known, and they wait for one another. */
export function gpusShowHang(run: JobRun, alive: readonly PlacedRank[]): boolean {
  const hasOthers = alive.length > 1 || (alive.length === 1 && hasHadPeers(run));
  return (
    run.isOneRun && hasOthers && alive.every(({ load, isInteractive }) => load !== null && !isInteractive)
  );
}

/** Whether an uninstrumented rank shows no sign of a hang: only an idle or waiting GPU does. */
export function isComputing({ progress, isStarting, isInteractive, load }: NodeRank): boolean {
  return progress === null && !isStarting && !isInteractive && load?.kind !== "idle" && load?.kind !== "weak";
}

/** The last surviving rank can wait for those that have exited. */
function hasHadPeers(run: JobRun): boolean {
  return hasPeers(run) || new Set(valuesOf(run.ranks, ({ rank }) => rank)).size > 1;
}

/** For a job that says nothing of its steps. */
export function motionByGpus(run: JobRun, alive: readonly PlacedRank[], now: number): Motion {
  const loads = valuesOf(alive, ({ load }) => load);
  if (loads.length === 0 || loads.length < alive.length) return { motion: "unknown" };
  const lasting = loads.filter(({ at }) => now - at >= gpusAloneSeconds);
  const since = Math.max(...loads.map(({ at }) => at));
  const count = (kind: string): number => lasting.filter((load) => load.kind === kind).length;
  if (loads.every(({ kind }) => kind === "idle")) return { motion: "idle", since };
  if (!gpusShowHang(run, alive)) return { motion: "unknown" };
  // Rank 0 may outlive the others to evaluate or save the model, which can take little power.
  const isFinishing = run.logs?.some(
    ({ pausedUntil }) => now - (pausedUntil ?? -Infinity) < gpusAloneSeconds,
  );
  if (alive.length === 1 && isFinishing) return { motion: "unknown" };
  // Those that wait for the one at rest are at full use, with little power.
  const busy = count("full") + count("weak");
  const isUneven = count("idle") > 0 && busy > 0 && count("idle") + busy === loads.length;
  if (!isUneven && count("weak") < loads.length) return { motion: "unknown" };
  // Without steps the usual power is not sure. Many GPUs at full use beside one at rest wait for it.
  const witnesses = count("full") > count("idle") ? alive.filter(({ work }) => work?.by !== "gpu") : alive;
  const work = workOf(witnesses, now - gpusAloneSeconds);
  if (work === null) return { motion: "may_be_stuck", since, ...(isUneven && { still: alive }) };
  const atWork = motionAtWork(work, since, alive, now);
  // Nobody knows whether it makes steps meanwhile, unless some of its GPUs wait.
  return count("weak") > 0 || count("full") > count("idle") ? atWork : { motion: "unknown" };
}
