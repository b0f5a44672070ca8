// core: pure
import type { QueuedJob, ReservationRefusal } from "../../job-control.ts";
import { nodesOf } from "./queued-job.ts";
import { type Placement, spareNodes } from "./spare-node.ts";

/** `plnd` and the suffix `-` mark a node that backfill has planned for a waiting job. */
const idle = /^(?:idle|plnd)$/;
const usable = /^(?:idle|plnd|comp|alloc|mix)[-+]?$/;

/**
 * The nodes to reserve for a job's next attempt.
 *
 * @param mayBePartial Whether Slurm starts a job that is larger than its reservation.
 */
export function reservedNodes(
  placement: Placement,
  job: QueuedJob,
  faulty: string | null,
  mayBePartial: boolean,
): readonly string[] | ReservationRefusal {
  const { nodes, cpus } = placement;
  const is = (state: RegExp, name: string): boolean => state.test(nodes.get(name)?.state ?? "");
  const kept = job.nodes.filter((name) => name !== faulty && is(usable, name));
  const lost = job.nodes.filter((name) => !kept.includes(name));
  // A failed job has released its CPUs. Slurm lists only the total of a running one.
  const [counted, own] = job.state === "failed" ? [kept, 0] : [job.nodes, cpus];
  const allocated = counted.reduce((sum, name) => sum + (nodes.get(name)?.allocatedCpus ?? 0), 0);
  if (kept.length > 0 && allocated > own) return "occupied";
  const chosen = new Set(kept);
  for (const name of lost) {
    const spare = spareNodes(placement, job, name).find((each) => is(idle, each) && !chosen.has(each));
    if (spare !== undefined) chosen.add(spare);
  }
  return chosen.size === job.nodes.length || (mayBePartial && chosen.size > 0)
    ? [...chosen]
    : "no_replacement";
}

/**
 * Whether another reservation has one of the nodes before the job's time limit would end. The job could not start on
 * them, and Slurm 22.05 would hold it.
 *
 * @param output Of `scontrol --oneliner show reservation`, with Unix timestamps.
 */
export function meetsReservation(
  output: string,
  nodes: readonly string[],
  job: QueuedJob,
  now: number,
): boolean {
  const wanted = new Set(nodes);
  const endsAt = now + (job.timeLimitSeconds ?? Number.POSITIVE_INFINITY);
  return [...output.matchAll(/ StartTime=(\d+) EndTime=(\d+) .*? Nodes=(\S+)/g)].some(
    ([, start, end, list = ""]) =>
      Number(start) < endsAt && Number(end) > now && nodesOf(list).some((name) => wanted.has(name)),
  );
}
