// core: pure
import type { GpuProcessList } from "@ringrift/probe-kit";
import { commandName } from "./command-name.ts";
import type { OwnedGpuProcess } from "./group-by-owner.ts";
import { type OwnedProcess, unknownOwner } from "./process-owner.ts";

/** A process on a GPU, as the driver lists it now or as it was known before. */
export interface ListedProcess {
  readonly gpu: string;
  readonly pid: number;
  readonly memoryBytes: number | null;
  readonly command: string;
  /** Of one known from before: another process may have its number now. */
  readonly startTicks: number | null;
}

/** A process whose owner was looked up; without a start it is not visible here. */
export type KnownProcess = OwnedGpuProcess & ListedProcess;

/** What /proc says of the processes of a list. */
export interface ProcessesSeen {
  /** Those that run and are visible. */
  readonly owned: ReadonlyMap<number, OwnedProcess>;
  /** False in a container with process numbers of its own: one that is not visible may run there. */
  readonly seesAll: boolean;
  /** Seconds since 1970; null where unknown. */
  readonly bootedAt: number | null;
}

/** The driver's list. The processes of a GPU that does not answer are those from before, for as long as they run. */
export function listGpuProcesses(
  gpus: readonly GpuProcessList[] | null,
  known: readonly KnownProcess[],
): readonly ListedProcess[] {
  const answers = (gpus ?? []).filter(({ processes, hasFault }) => processes !== null && !hasFault);
  const answering = new Set(answers.map(({ busId }) => busId));
  const listed = answers.flatMap(({ busId, processes }) =>
    (processes ?? []).map(({ pid, name, memoryBytes }) => ({
      gpu: busId,
      pid,
      memoryBytes,
      command: commandName(name),
      startTicks: null,
    })),
  );
  return [...listed, ...known.filter(({ gpu, startTicks }) => startTicks !== null && !answering.has(gpu))];
}

/** The processes of the list that still run, each with its owner. */
export function withOwners(
  listed: readonly ListedProcess[],
  known: readonly KnownProcess[],
  { owned, seesAll, bootedAt }: ProcessesSeen,
): readonly KnownProcess[] {
  const before = new Map(known.map((one) => [`${one.gpu} ${one.pid}`, one]));
  return listed.flatMap((one): KnownProcess[] => {
    const found = owned.get(one.pid);
    const isFromBefore = one.startTicks !== null;
    if (found === undefined)
      return seesAll || isFromBefore ? [] : [{ ...one, owner: unknownOwner, startedAt: null }];
    if (isFromBefore && one.startTicks !== found.startTicks) return [];
    const earlier = before.get(`${one.gpu} ${one.pid}`);
    const startedAt = bootedAt === null ? null : Math.round(bootedAt + found.startTicks / ticksPerSecond);
    return [
      {
        ...one,
        ...found,
        memoryBytes: steady(earlier?.memoryBytes, one.memoryBytes, (earlier?.memoryBytes ?? 0) * memoryStep),
        startedAt: steady(earlier?.startedAt, startedAt, startStepSeconds),
      },
    ];
  });
}

const ticksPerSecond = 100;
const memoryStep = 0.05;
const startStepSeconds = 5;

/** The value from before while the new one is close to it, so that a report is not due at every look. */
function steady(before: number | null | undefined, now: number | null, step: number): number | null {
  if (before === undefined || before === null || now === null) return now;
  return Math.abs(now - before) < step ? before : now;
}
