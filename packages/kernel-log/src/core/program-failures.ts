import type { ProgramFailure } from "./kernel-memory.ts";

/** A GPU on which different programs failed, so that they are not the likely cause. */
export interface SuspectGpu {
  readonly busId: string;
  readonly programs: readonly string[];
}

export const weekSeconds = 7 * 86_400;
export const neededPrograms = 3;
/** Errors of one program on several GPUs within this time have one cause, which is the program. */
const togetherSeconds = 60;
const maxPerGpu = 8;
const maxFailures = 256;

/** The programs that failed on each GPU within the last week. */
export interface ProgramFailures {
  /** Takes one error. @returns true when it makes the GPU a suspect. */
  note(busId: string, processName: string | null, at: number, nowSeconds: number): boolean;
  suspects(nowSeconds: number): readonly SuspectGpu[];
  /** Forgets one GPU, as after a repair, or `all`. */
  forget(busId: string): void;
  all(): readonly ProgramFailure[];
}

/** @param uuidOf The GPU at a bus id. A replaced GPU takes its failures with it. */
export function createProgramFailures(
  saved: readonly ProgramFailure[],
  uuidOf: (busId: string) => string,
): ProgramFailures {
  let failures: readonly ProgramFailure[] = saved.slice(-maxFailures);
  const isOfNow = ({ busId, uuid, lastAt }: ProgramFailure, nowSeconds: number): boolean => {
    const current = uuidOf(busId);
    return nowSeconds - lastAt <= weekSeconds && (uuid === "" || current === "" || uuid === current);
  };
  const programsOn = (busId: string, nowSeconds: number): readonly string[] =>
    failures
      .filter((failure) => failure.busId === busId && isOfNow(failure, nowSeconds) && !failure.hitOthers)
      .map(({ program }) => program);
  return {
    note: (busId, processName, at, nowSeconds) => {
      if (processName === null || nowSeconds - at > weekSeconds) return false;
      const program = programOf(processName);
      const before = programsOn(busId, nowSeconds);
      if (!before.includes(program) && before.length >= maxPerGpu) return false;
      const isTogether = (other: ProgramFailure): boolean =>
        other.program === program && other.busId !== busId && Math.abs(other.lastAt - at) <= togetherSeconds;
      const hitOthers = failures.some(isTogether);
      const others = failures
        .filter((failure) => failure.busId !== busId || failure.program !== program)
        .map((failure) => (isTogether(failure) ? { ...failure, hitOthers } : failure));
      failures = [...others, { busId, uuid: uuidOf(busId), program, lastAt: at, hitOthers }].slice(
        -maxFailures,
      );
      return before.length < neededPrograms && programsOn(busId, nowSeconds).length >= neededPrograms;
    },
    suspects: (nowSeconds) => {
      failures = failures.filter((failure) => isOfNow(failure, nowSeconds));
      return [...new Set(failures.map(({ busId }) => busId))]
        .map((busId) => ({ busId, programs: programsOn(busId, nowSeconds) }))
        .filter(({ programs }) => programs.length >= neededPrograms);
    },
    forget: (busId) => {
      failures = failures.filter((failure) => busId !== "all" && failure.busId !== busId);
    },
    all: () => failures,
  };
}

/**
 * Names tell programs apart, so that a job that starts again stays one program. Python jobs have
 * several names, also within one job, so they count as one program together.
 */
function programOf(processName: string): string {
  const name = processName.split("/").at(-1)?.split("::", 1)[0]?.trim() ?? processName;
  return /^(python[\d.]*|pt_\w+|torchrun|ray)$/i.test(name) ? "python" : name;
}
