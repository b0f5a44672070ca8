import { uptime } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { ProcessState } from "@ringrift/files/internal";
import { isOver, kill, listPids, processEntry, runOf } from "./marked-process.ts";

/** Linux counts the times of processes in hundredths of a second. */
const ticksPerSecond = 100;
/** The parent of all threads of the kernel, which are most processes of a large host. */
const kernelThreadsPid = 2;
const killGraceMs = 1000;
const pauseMs = 20;

let survivors: Promise<readonly ProcessState[]> | null = null;

/**
 * For how many seconds a run of the program lives that an earlier agent started and that cannot be killed; null when there is
 * none. The first call of this process kills all other runs that earlier agents left behind.
 */
export async function earlierRunHangs(program: string): Promise<number | null> {
  const [hung] = await earlierRunsLeft(program);
  return hung === undefined ? null : Math.max(0, uptime() - hung.startTicks / ticksPerSecond);
}

/** All runs of the program that an earlier agent started and that cannot be killed. */
export async function earlierRunsLeft(program: string): Promise<readonly ProcessState[]> {
  survivors ??= killEarlierRuns();
  const name = (program.split("/").at(-1) ?? program).slice(0, 15);
  return (await survivors).filter((one) => one.name === name && remains(one));
}

async function killEarlierRuns(): Promise<readonly ProcessState[]> {
  let left = listPids().flatMap((pid) => {
    const entry = processEntry(pid);
    return entry !== null && entry.parent !== kernelThreadsPid && remains(entry, entry) ? [entry] : [];
  });
  const end = performance.now() + killGraceMs;
  while (left.length > 0 && performance.now() < end) {
    await sleep(pauseMs);
    left = left.filter((one) => remains(one));
  }
  return left;
}

/** Kills a run of an earlier agent. True while it is there, or while it hangs in the kernel and may be one. */
function remains({ pid, startTicks }: ProcessState, now = processEntry(pid)): boolean {
  if (now === null || now.startTicks !== startTicks || now.isOver) return false;
  // Nobody can tell whose it is. Each run of a check leads a session of its own.
  if (now.letter === "D") return now.session === pid;
  const owner = runOf(now)?.split(".")[0];
  if (owner === undefined || !isOver(owner)) return false;
  kill(pid);
  return true;
}
