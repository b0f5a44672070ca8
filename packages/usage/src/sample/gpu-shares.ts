// core: pure
import type { GpuStatus, JobOwner, NodeHealth } from "@ringrift/protocol";
import type { Allocation } from "@ringrift/protocol/internal";
import type { Hang, Share } from "./sample.ts";

const idleUtilization = 0.01;
/** Utilization is read every 30 s, and one reading can fall between two batches. */
const idleAfterSeconds = 60;
const unidentified: JobOwner = { kind: "unknown", id: "", name: "", user: null };

export interface JobActivity {
  /** The job is completing steps or doing other work, whatever its GPU utilization. */
  readonly isWorking: boolean;
  readonly hang: Hang | undefined;
}

export interface GpuContext {
  readonly node: Pick<NodeHealth, "jobs" | "runs">;
  readonly gpus: readonly GpuStatus[];
  /** Expected GPUs that the node does not list. */
  readonly missing: number;
  readonly allocations: readonly Allocation[];
  readonly hasScheduler: boolean;
  readonly isDrained: boolean;
  readonly activityOf: (job: JobOwner) => JobActivity | undefined;
  readonly now: number;
}

/** Counts of GPUs without a process, by the class that they have if they are allocated. */
type Unused = Record<"idle" | "unknown" | "unavailable", number>;

/** The GPUs of a reporting node that are used, allocated, faulty or unreadable. */
export function gpuShares(context: GpuContext): Share[] {
  const used: Share[] = [];
  const unused: Unused = { idle: 0, unavailable: context.missing, unknown: 0 };
  for (const gpu of context.gpus) {
    const found = classify(gpu, context);
    if (typeof found === "string") unused[found] += 1;
    else used.push(...found);
  }
  const { shares, held } = matchAllocations(used, context.allocations);
  const order = ["idle", "unknown", "unavailable"] as const;
  for (const [{ job, gpus: allocated }, count] of held) {
    let remaining = count;
    // A job that uses only part of its allocation has probably lost the faulty GPU.
    for (const name of count < allocated ? order.toReversed() : order) {
      const gpus = Math.max(0, Math.min(remaining, unused[name]));
      unused[name] -= gpus;
      remaining -= gpus;
      shares.push({
        job,
        gpus,
        class: name,
        hang: name === "idle" ? context.activityOf(job)?.hang : undefined,
      });
    }
  }
  shares.push({ gpus: unused.unavailable, class: "unavailable" }, { gpus: unused.unknown, class: "unknown" });
  return merged(shares);
}

function classify(gpu: GpuStatus, context: GpuContext): Share[] | keyof Unused {
  const { node, isDrained, hasScheduler, activityOf } = context;
  const isFaulty = gpu.state === "unhealthy";
  const hasNoData = gpu.utilizationRatio === null && (isFaulty || gpu.state === "unknown");
  const users = hasNoData ? [] : usersOf(gpu, isFaulty, context);
  if (users.length > 0)
    return users.map((job) => {
      const { isWorking, hang } = activityOf(job) ?? {};
      return {
        job,
        gpus: 1 / users.length,
        class: isWorking || !isIdle(gpu, context) ? "inUse" : "idle",
        hang,
      };
    });
  if (isFaulty || isDrained || gpu.isDrained) return "unavailable";
  return hasNoData || (node.jobs === null && !hasScheduler) ? "unknown" : "idle";
}

function usersOf(
  gpu: GpuStatus,
  isFaulty: boolean,
  { node, isDrained, allocations }: GpuContext,
): readonly JobOwner[] {
  const listed = (node.jobs ?? []).filter(({ processes }) =>
    processes.some((each) => each.gpu === gpu.busId),
  );
  if (listed.length > 0) return listed;
  // Load without a listed process can also be a validation test or a wedged GPU.
  if (isFaulty || (isDrained && allocations.length === 0)) return [];
  if ((gpu.utilizationRatio ?? 0) <= idleUtilization) return [];
  return [node.jobs?.find(({ omittedProcesses }) => omittedProcesses > 0) ?? unidentified];
}

function isIdle({ busId, utilizationRatio }: GpuStatus, { node, now }: GpuContext): boolean {
  if (utilizationRatio === null || utilizationRatio > idleUtilization) return false;
  const load = node.runs.flatMap(({ ranks }) => ranks).find(({ gpu }) => gpu === busId)?.load;
  return load == null || (load.kind === "idle" && now - load.at >= idleAfterSeconds);
}

/** Gives each used GPU its allocation's owner. `held` is what remains of each allocation. */
function matchAllocations(
  used: readonly Share[],
  allocations: readonly Allocation[],
): { shares: Share[]; held: ReadonlyMap<Allocation, number> } {
  const held = new Map(allocations.map((allocation) => [allocation, allocation.gpus]));
  const shares: Share[] = [];
  const assign = (share: Share, fits: (allocation: Allocation, job: JobOwner) => boolean): boolean => {
    const allocation = allocations.find((each) => fits(each, share.job ?? unidentified));
    if (allocation === undefined) return false;
    held.set(allocation, (held.get(allocation) ?? 0) - share.gpus);
    shares.push({ ...share, job: allocation.job });
    return true;
  };
  const isSame = ({ job, aliases }: Allocation, { kind, id }: JobOwner): boolean =>
    job.kind === kind && (job.id === id || aliases?.includes(id) === true);
  const couldOwn = (allocation: Allocation, job: JobOwner): boolean =>
    (held.get(allocation) ?? 0) > 0 && mayBelongTo(job, allocation.job);
  const unmatched = used
    .filter((share) => !assign(share, isSame))
    .filter((share) => !assign(share, couldOwn));
  return { shares: [...shares, ...unmatched], held };
}

/**
 * A process that is started over SSH or by a container engine is outside its job's cgroup. An agent can also
 * name a pod's job after variables that are not in the pod's spec.
 */
function mayBelongTo({ kind, name, user }: JobOwner, owner: JobOwner): boolean {
  if (kind === "kubernetes") return owner.kind === kind && owner.name.split("/")[0] === name.split("/")[0];
  return kind === "user" ? user === owner.user : kind !== "slurm";
}

function merged(shares: readonly Share[]): Share[] {
  const result: Share[] = [];
  for (const share of shares.filter(({ gpus }) => gpus > 0)) {
    const at = result.findIndex(
      (each) => each.job === share.job && each.class === share.class && each.hang === share.hang,
    );
    if (at < 0) result.push(share);
    else result[at] = { ...share, gpus: share.gpus + (result[at]?.gpus ?? 0) };
  }
  return result;
}
