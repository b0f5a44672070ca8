import type { JobDetail } from "@ringrift/protocol";
import type { JobFault } from "@ringrift/protocol/internal";
import { type Axis, fittingAxis } from "../curve/samples.ts";

/** The page shows so much of a job's past. */
const axisSeconds = 1800;
const mostFaults = 8;

/** As long as it needs to be for the curves, the stop, the last checkpoint and the faults. */
export function axisOf({ job, points, checkpoints, faults, timestamp }: JobDetail): Axis {
  const times = [
    points[0]?.[0],
    job.progress?.since,
    checkpoints.at(-1)?.at,
    ...faults.map(({ from }) => from),
  ];
  return fittingAxis(
    [180, 300, 600, axisSeconds],
    Math.min(...times.map((at) => at ?? timestamp)),
    timestamp,
  );
}

/** What the axis has room for: those that last, then the newest; in the order in which they began. */
export function faultsOnAxis({ faults, timestamp }: Pick<JobDetail, "faults" | "timestamp">): {
  readonly shown: readonly JobFault[];
  readonly more: number;
} {
  const recent = faults.filter(({ to }) => to === null || to > timestamp - axisSeconds);
  const end = ({ to }: JobFault): number => to ?? timestamp;
  const shown = recent.toSorted((a, b) => end(b) - end(a) || b.from - a.from).slice(0, mostFaults);
  return { shown: shown.sort((a, b) => a.from - b.from), more: recent.length - shown.length };
}
