import { readdirSync } from "node:fs";
import type { ProcessState } from "@ringrift/files/internal";
import { processEntry, readWaitingFile } from "@ringrift/probe-kit/internal";
import type { Scheduler } from "@ringrift/protocol";
import { withDeadline } from "./deadline.ts";

const schedulerDaemons: readonly (readonly [Scheduler, RegExp])[] = [
  ["slurm", /^slurmd$/],
  ["kubernetes", /^(?:kubelet|kubelite|k3s(?:-agent|-server)?)$/],
];

/** @throws if /proc cannot be listed */
export function listProcesses(procRoot: string): readonly ProcessState[] {
  return readdirSync(procRoot)
    .map(Number)
    .filter(Number.isInteger)
    .flatMap((pid) => processEntry(pid, procRoot) ?? [])
    .filter(({ isOver }) => !isOver);
}

/** False in a PID namespace and with `hidepid`, which both hide the kernel's threads. */
export function seesAllProcesses(procRoot: string): boolean {
  return processEntry(2, procRoot)?.name === "kthreadd";
}

export function schedulersAmong(processes: readonly ProcessState[]): readonly Scheduler[] {
  return schedulerDaemons
    .filter(([, daemon]) => processes.some(({ name }) => daemon.test(name)))
    .map(([scheduler]) => scheduler);
}

/** Empty if the process has exited, and null if the read fails or times out, as it can while the process is swapping. */
export async function commandLineOf(
  procRoot: string,
  pid: number,
  timeoutMs: number = 10_000,
): Promise<string | null> {
  try {
    const text = await withDeadline(timeoutMs, (signal) =>
      readWaitingFile(`${procRoot}/${pid}/cmdline`, signal),
    );
    return (text ?? "").replaceAll("\0", " ").trim();
  } catch {
    return processEntry(pid, procRoot) === null ? "" : null;
  }
}
