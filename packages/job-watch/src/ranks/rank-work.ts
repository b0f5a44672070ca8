// core: pure
import type { RankWork } from "@ringrift/protocol/internal";
import type { gpuDoing } from "./gpu-load.ts";

/** What some processes have used. */
export interface Used {
  readonly cpuSeconds: number;
  readonly bytes: number;
}

/** What was used since the last look: by a rank, by the processes that it started, and by those of its job that belong to no rank. */
export interface Usage {
  readonly seconds: number;
  readonly own: Used;
  readonly helpers: Used;
  readonly job: Used;
}

/** The work of a rank that makes no step, with what the next look needs. */
export interface SeenWork {
  readonly work: RankWork | null;
  /** The same without what the next word of its GPU may take back. */
  readonly sure: RankWork | null;
  /** Seconds of work that it has in hand. It must have all, so that a logger that wakes now and then is no work. */
  readonly credit: number;
}

/** What one look shows of a rank. */
export interface WorkSigns {
  /** Null while it makes steps. */
  readonly usage: Usage | null;
  readonly gpu: ReturnType<typeof gpuDoing> | "none";
  /** For how long it has said nothing new. */
  readonly stillSeconds: number;
  readonly asksLoader: boolean;
  /** It waits for a disk, which has answered since the last look. */
  readonly waitsAnew: boolean;
}

/** Less than this in a second is no work. */
const least: Used = { cpuSeconds: 0.05, bytes: 100_000 };
const fullCredit = 30;
/** So old the last word of a GPU may be. */
const gpuLateSeconds = 40;
/** After a longer rest, the work that follows is another one. */
const restSeconds = 210;

export const noWork: SeenWork = { work: null, sure: null, credit: fullCredit };

export function nextWork(before: SeenWork, signs: WorkSigns, now: number): SeenWork {
  const { usage, gpu, stillSeconds } = signs;
  // Ranks on other nodes may not have gone on yet, and only this says what they waited for.
  if (usage === null) return { ...before, credit: fullCredit };
  const [most, amount] = mostWork(usage, signs);
  const credit = Math.min(fullCredit, Math.max(0, before.credit + amount - usage.seconds));
  const isBusy = amount > usage.seconds && credit === fullCredit;
  if (gpu !== "works" && !isBusy)
    return { work: gpu === "unknown" ? before.work : before.sure, sure: before.sure, credit };
  const by = gpu === "works" ? "gpu" : most;
  const last = gpu === "waits" ? before.sure : before.work;
  const work = { by, from: last !== null && now - last.at <= restSeconds ? last.from : now, at: now };
  // That word may be one of the last step. And beside a GPU that says nothing, a busy processor may only wait.
  const isGuess =
    by === "gpu" ? stillSeconds < gpuLateSeconds && !isBusy : by === "processor" && gpu === "unknown";
  return { work, sure: isGuess ? before.sure : work, credit };
}

/** The strongest sign, in seconds of the least work. */
function mostWork(
  { seconds, own, helpers, job }: Usage,
  { gpu, asksLoader, waitsAnew }: WorkSigns,
): readonly [RankWork["by"], number] {
  const amountOf = ({ cpuSeconds, bytes }: Used): number =>
    Math.max(cpuSeconds / least.cpuSeconds, bytes / least.bytes);
  // A loader that only computes for so long is in an endless loop.
  const isOwnTime = !asksLoader && gpu !== "waits" && gpu !== "works";
  const amounts: (readonly [RankWork["by"], number])[] = [
    ["files", waitsAnew ? seconds + fullCredit : own.bytes / least.bytes],
    ["processor", isOwnTime ? own.cpuSeconds / least.cpuSeconds : 0],
    ["helpers", amountOf(helpers)],
    ["job", amountOf(job)],
  ];
  return amounts.reduce((most, one) => (one[1] > most[1] ? one : most));
}
