// core: pure

import type { JobPoint } from "@ringrift/protocol/internal";
import type { JobKeys } from "./job-key.ts";
import type { RunningJob } from "./running-jobs.ts";

const everySeconds = 15;
const keptSeconds = 1800;
/** An agent has reported a step after this time. */
const lateSeconds = 45;
const maxJobs = 500;
const maxCheckpoints = 20;

interface Curve {
  /** Time, step and loss; an invalid loss is a gap. */
  readonly points: (readonly [at: number, step: number | null, loss: number | null])[];
  readonly checkpoints: { readonly step: number; readonly at: number }[];
}

/** How far each job was in the last 30 minutes. Times are seconds since 1970. */
export class JobCurves {
  readonly #curves = new Map<string, Curve>();
  #at = Number.NEGATIVE_INFINITY;

  /** Whether any job has told its steps since this program started. */
  hasSeenSteps = false;

  /** True when the next points are due. */
  isDue(now: number): boolean {
    return now - this.#at >= everySeconds;
  }

  /** @param running The keys of all running jobs, if `jobs` are only some of them. */
  record(jobs: ReadonlyMap<string, RunningJob>, now: number, running: JobKeys = jobs): void {
    if (this.isDue(now)) this.#at = now;
    for (const key of this.#curves.keys()) if (!running.has(key)) this.#curves.delete(key);
    for (const [key, { judged }] of jobs) {
      const { step, log } = judged;
      if (step === null && log === undefined) continue;
      this.hasSeenSteps ||= log === undefined;
      const curve = this.#curves.get(key) ?? { points: [], checkpoints: [] };
      if (!this.#curves.has(key) && this.#curves.size >= maxJobs) continue;
      this.#curves.set(key, curve);
      extend(curve, judged, now);
    }
  }

  checkpoints(key: string): Curve["checkpoints"] {
    return this.#curves.get(key)?.checkpoints ?? [];
  }

  /** Time, step, steps a minute and loss. A job that began anew has no rate there. */
  points(key: string): readonly JobPoint[] {
    const points = this.#curves.get(key)?.points ?? [];
    return points.map(([at, step, loss], index): JobPoint => {
      const [beforeAt = at, before = step] = points[index - 1] ?? [];
      const isKnown = at > beforeAt && step !== null && before !== null && step >= before;
      return [at, step, isKnown ? ((step - before) / (at - beforeAt)) * 60 : null, loss];
    });
  }
}

function extend(curve: Curve, judged: RunningJob["judged"], now: number): void {
  const { checkpoint } = judged;
  (judged.log === undefined ? addPoint : addLoggedPoint)(curve.points, judged, now);
  while ((curve.points[0]?.[0] ?? now) < now - keptSeconds) curve.points.shift();
  if (checkpoint !== null && curve.checkpoints.at(-1)?.step !== checkpoint.step)
    curve.checkpoints.push(checkpoint);
  if (curve.checkpoints.length > maxCheckpoints) curve.checkpoints.shift();
}

/** A new step stands at the time when it was made, not at that of its report. */
function addPoint(points: Curve["points"], { step, stepAt, loss }: RunningJob["judged"], now: number): void {
  const isNew = points.at(-1)?.[1] !== step;
  const at = isNew ? Math.min(now, Math.max(stepAt ?? now, now - lateSeconds)) : now;
  // That the job stood at its step a moment ago was only what was known then.
  const isOutdated = ([lastAt, last]: Curve["points"][number]): boolean =>
    lastAt >= at || (lastAt > now - lateSeconds && last === points.at(-2)?.[1]);
  for (let last = points.at(-1); isNew && last !== undefined && isOutdated(last); last = points.at(-1))
    points.pop();
  points.push([at, step ?? 0, typeof loss === "number" ? loss : null]);
}

/** A silent log adds no point: its job may be training, so the rate is unknown rather than 0. */
function addLoggedPoint(
  points: Curve["points"],
  { step, stepAt, loss, log }: RunningJob["judged"],
  now: number,
): void {
  const at = Math.min(now, stepAt ?? log?.lossAt ?? now);
  const value = typeof loss === "number" ? loss : null;
  const [lastAt = 0, lastStep, lastLoss] = points.at(-1) ?? [];
  if (at > lastAt && (step === null ? value !== lastLoss : step !== lastStep)) points.push([at, step, value]);
}
