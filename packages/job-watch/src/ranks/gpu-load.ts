// core: pure
import type { GpuStatus, NodeRank } from "@ringrift/protocol";
import type { RankResources } from "@ringrift/protocol/internal";

/** How the GPU of a rank is used, and the power that it needed while it was busy. */
export interface GpuLoad {
  readonly kind: NonNullable<NodeRank["load"]>["kind"];
  /** Since when it is so. */
  readonly at: number;
  /** Mean of the watts while it worked. */
  readonly busyWatts: number | null;
  readonly busySeconds: number;
  /** Whether its memory was in use while it worked. */
  readonly usesMemory: boolean;
  readonly seenAt: number;
}

/** What nvidia-smi last said of a GPU. */
export interface GpuSample extends Pick<GpuStatus, "busId" | "utilizationRatio" | "powerWatts"> {
  readonly sampledAt?: number | undefined;
  readonly limitWatts?: number | null;
  /** The part of the time in which its memory was read or written. */
  readonly memoryUse?: number | null;
  readonly clock?: Pick<RankResources, "smClockMhz" | "throttle">;
}

/** From here on its power counts as that of work. */
const workingUse = 0.5;
/** So long a GPU must have been busy before its power counts as the usual one. */
const learningSeconds = 180;
/** A look may be late; what happened since the last one is not known. */
const mostSecondsALook = 60;

/** Where the usual power is unknown, a GPU at full use waits below this part of its limit. */
const waitingPower = 0.3;

/**
 * Null where the use of the GPU is unknown.
 *
 * @param weight How much this look says of the usual power: more during steps, nothing without them.
 */
export function nextLoad(
  before: GpuLoad | null,
  gpu: Omit<GpuSample, "busId"> | undefined,
  now: number,
  weight = 1,
): GpuLoad | null {
  if (gpu === undefined || gpu.utilizationRatio === null) return null;
  const { utilizationRatio: use, powerWatts: watts } = gpu;
  const isWeak = before !== null && hasLittlePower(before, gpu);
  const kind = use <= 0.01 ? "idle" : use < 0.95 ? "mixed" : isWeak ? "weak" : "full";
  const { busyWatts = null, busySeconds = 0, usesMemory = false, seenAt = now } = before ?? {};
  const learnt = { busyWatts, busySeconds, usesMemory };
  if (weight > 0 && use >= workingUse && kind !== "weak" && watts !== null) {
    const seconds = weight * Math.min(now - seenAt, mostSecondsALook);
    learnt.usesMemory ||= (gpu.memoryUse ?? 0) >= 0.05;
    const share =
      busyWatts === null ? 1 : seconds / Math.min(busySeconds + seconds + 1, 10 * learningSeconds);
    learnt.busyWatts = (busyWatts ?? 0) * (1 - share) + watts * share;
    learnt.busySeconds = busySeconds + seconds;
  }
  return { kind, at: before?.kind === kind ? before.at : now, ...learnt, seenAt: now };
}

function hasLittlePower(load: GpuLoad, { powerWatts, memoryUse }: Omit<GpuSample, "busId">): boolean {
  const usual = usualWatts(load);
  if (usual === null || powerWatts === null) return false;
  // A small model needs little more power than a wait does. But a wait leaves the memory alone.
  if (load.usesMemory && memoryUse === 0) return powerWatts < usual * 0.9;
  // A limit of its own for the way back, so that a GPU near it is not both in turns.
  return powerWatts < usual * (load.kind === "weak" ? 0.6 : 0.5);
}

/** What a GPU does for its process. It `waits` for other GPUs, which keeps it and a processor at full use. */
export function gpuDoing(
  load: GpuLoad | null,
  gpu: GpuSample | undefined,
): "works" | "waits" | "rests" | "unknown" {
  if (load === null || gpu === undefined) return "unknown";
  if ((gpu.utilizationRatio ?? 0) < 0.1) return "rests";
  const isLow = (gpu.powerWatts ?? Number.POSITIVE_INFINITY) < waitingPower * (gpu.limitWatts ?? 0);
  return load.kind === "weak" || (load.kind === "full" && usualWatts(load) === null && isLow)
    ? "waits"
    : "works";
}

/** Null until the GPU was busy for some minutes. */
export function usualWatts(load: GpuLoad | null): number | null {
  if (load === null || load.busyWatts === null || load.busySeconds < learningSeconds) return null;
  return Math.round(load.busyWatts);
}

/** The last time at which a GPU was seen computing. Unlike its load, this outlasts the loss of the GPU. */
export interface GpuWork {
  readonly at: number;
  /** A sample stays current until the next one, so this can be earlier. */
  readonly sampledAt?: number | undefined;
  readonly watts: number;
  /** It has been busy at less than half of that power since. This needs no usual power, which a new job lacks. */
  readonly isWaiting: boolean;
}

export function nextGpuWork(
  before: GpuWork | undefined,
  load: GpuLoad | null,
  gpu: GpuSample | undefined,
  now: number,
): GpuWork | undefined {
  const doing = gpuDoing(load, gpu);
  const watts = gpu?.powerWatts ?? null;
  const isBusy = load?.kind === "full" || load?.kind === "weak";
  const hasDropped = isBusy && watts !== null && watts < (before?.watts ?? 0) / 2;
  // A long wait becomes the usual power of a new job.
  const isWaiting = hasDropped && (doing === "waits" || before?.isWaiting === true);
  if (doing === "works" && !isWaiting)
    return { at: now, sampledAt: gpu?.sampledAt, watts: watts ?? 0, isWaiting };
  return before && { ...before, isWaiting };
}
