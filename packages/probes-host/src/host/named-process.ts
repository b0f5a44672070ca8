import { listKernelFolder, readIfPossible } from "@ringrift/probe-kit/internal";

/** The kernel keeps so many letters of the name of a program. */
const nameLength = 15;
/** To read the names of 5,000 processes takes 50 ms. */
const searchEverySeconds = 120;
const maxProcesses = 20_000;

/** Tells whether a program runs, in whatever container; null where the processes of others are hidden. */
export function createProcessFinder(
  program: string,
  procRoot: string,
  nowSeconds: () => number,
): (signal: AbortSignal) => Promise<boolean | null> {
  const name = program.slice(0, nameLength);
  let found: string | null = null;
  let missed: { readonly since: number; readonly at: number; readonly answer: false | null } | null = null;
  const runs = async (pid: string, signal: AbortSignal): Promise<boolean> =>
    (await readIfPossible(`${procRoot}/${pid}/comm`, signal))?.trim() === name;

  return async (signal) => {
    if (found !== null && (await runs(found, signal))) return true;
    found = null;
    const now = nowSeconds();
    const since = missed?.since ?? now;
    // A program that has just ended may be starting again, so the first looks all search.
    if (
      missed !== null &&
      Math.abs(missed.at - since) >= searchEverySeconds &&
      Math.abs(now - missed.at) < searchEverySeconds
    )
      return missed.answer;
    missed = null;
    const pids = ((await listKernelFolder(procRoot, signal)) ?? []).filter((entry) => /^\d+$/.test(entry));
    for (const pid of pids.slice(0, maxProcesses)) {
      if (!(await runs(pid, signal))) continue;
      found = pid;
      return true;
    }
    // Process 2 of a host is a thread of the kernel. No container with its own numbers shows it, nor does /proc with `hidepid`.
    const seesHost = (await readIfPossible(`${procRoot}/2/comm`, signal))?.trim() === "kthreadd";
    const areHidden = pids.length > maxProcesses || (pids.length > 0 && !seesHost);
    missed = { since, at: now, answer: areHidden ? null : false };
    return missed.answer;
  };
}
