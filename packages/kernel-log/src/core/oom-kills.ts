import type { OomKill } from "@ringrift/probe-kit/internal";

/** With `memory.oom.group`, the kernel kills every process of a container. */
const maxKills = 256;

/**
 * Adds the kill that a kernel message reports. The fault of the same message cannot identify a job: it merges all
 * processes of one name, and its evidence is truncated before the PID.
 */
export function withOomKill(kills: readonly OomKill[], message: string, at: number): readonly OomKill[] {
  const pid = Number(/(?:,pid=|Kill(?:ed)? process )(\d+)/.exec(message)?.[1]);
  // The kernel logs two lines per kill, and only the first names the cgroup.
  if (Number.isNaN(pid) || kills.at(-1)?.pid === pid) return kills;
  const cgroup = /,task_memcg=([^,]+)/.exec(message)?.[1] ?? null;
  const isAtLimit =
    /^Memory cgroup|^oom-kill:constraint=CONSTRAINT_MEMCG,(?!.*oom_memcg=\/kubepods(?:\.slice)?,)/.test(
      message,
    );
  return [...kills, { pid, cgroup, isAtLimit, at }].slice(-maxKills);
}

/** Adds the process that the kernel killed because of a poisoned page, if the message names one. */
export function withMemoryErrorKill(
  kills: readonly OomKill[],
  message: string,
  at: number,
): readonly OomKill[] {
  const pid = Number(/:(\d+) due to hardware memory corruption/.exec(message)?.[1]);
  if (Number.isNaN(pid)) return kills;
  return [...kills, { pid, cgroup: null, isAtLimit: false, isMemoryError: true, at }].slice(-maxKills);
}
