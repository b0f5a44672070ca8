import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { kill, listPids, processEntry, runVariable } from "./marked-process.ts";
import { parseCount } from "./number-text.ts";

const procRoot = "/proc";
/** A stray that forks while it is looked for shows in the next round; one in the middle of an exec does too. */
const maxRounds = 5;
const pauseMs = 20;

/** The number that the kernel gave out last; null off Linux. */
export function lastPid(): number | null {
  try {
    return parseCount(readFileSync(`${procRoot}/loadavg`, "utf8").trim().split(" ").at(-1));
  } catch {
    return null;
  }
}

/**
 * Kills what carries `token` and was born since `from`, which {@link lastPid} gave before the run began. Only those born since
 * are looked at, so that the cost is that of listing the processes.
 */
export async function killLeftoverProcesses(token: string, from: number | null): Promise<void> {
  if (from === null) return;
  const mark = `${runVariable}=${token}`;
  for (let round = 0; round < maxRounds; round += 1) {
    if (round > 0) await sleep(pauseMs);
    const kinds = bornSince(from).map((pid) => ({ pid, kind: kindOf(pid, mark) }));
    const strays = kinds.filter(({ kind }) => kind === "stray");
    for (const { pid } of strays) kill(pid);
    if (strays.length === 0 && !kinds.some(({ kind }) => kind === "between")) return;
  }
}

/** Numbers are given out in ascending order and start again at their end. */
function bornSince(from: number): number[] {
  const last = lastPid();
  if (last === null) return [];
  const pids = listPids();
  const isBetween = (pid: number): boolean =>
    last >= from ? pid > from && pid <= last : pid > from || pid <= last;
  return pids.filter((pid) => pid !== process.pid && isBetween(pid));
}

function kindOf(pid: number, mark: string): "stray" | "between" | "other" {
  // To read the environment of a process that hangs in the kernel may hang too.
  if (processEntry(pid)?.letter === "D") return "between";
  try {
    const environment = readFileSync(`${procRoot}/${pid}/environ`, "latin1");
    if (environment === "") return isProgram(pid) ? "between" : "other";
    return environment.split("\0").includes(mark) ? "stray" : "other";
  } catch {
    // It has ended, or belongs to another user.
    return "other";
  }
}

/** Threads of the kernel (children of 2) and zombies have no environment for good. */
function isProgram(pid: number): boolean {
  const entry = processEntry(pid);
  return entry !== null && !entry.isOver && entry.parent !== 2 && entry.parent !== 0;
}
