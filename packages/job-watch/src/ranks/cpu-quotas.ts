import { readdirSync } from "node:fs";
import { readRecord } from "../owners/process-owners.ts";

/** A cgroup with a CPU quota. */
export interface CpuQuota {
  readonly directory: string;
  readonly periodSeconds: number;
}

const maxDepth = 16;
const maxSearchedGroups = 1000;

/**
 * The directories of a process's CPU cgroup and its ancestors.
 *
 * @param membership The content of `/proc/PID/cgroup`.
 */
export function cpuGroups(sysRoot: string, membership: string): readonly string[] {
  const v1 = /^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)$/m.exec(membership);
  const path = v1?.[1] ?? /^0::(.*)$/m.exec(membership)?.[1];
  if (path === undefined) return [];
  const mount = `${sysRoot}/fs/cgroup${v1 === null ? "" : "/cpu"}`;
  const absolute = path.startsWith("/..") ? findGroup(mount, path.replace(/^(?:\/\.\.)+/, "")) : path;
  const names = absolute?.replace(/\/$/, "").split("/", maxDepth) ?? [];
  return names.map((_, index) => mount + names.slice(0, index + 1).join("/"));
}

/** In a cgroup namespace, paths are relative to the agent's cgroup and omit the common ancestors. */
function findGroup(mount: string, suffix: string): string | null {
  const parents = [""];
  for (const parent of parents) {
    if (readRecord(`${mount}${parent}${suffix}/cpu.stat`) !== "") return parent + suffix;
    const children = subdirectories(mount + parent).slice(0, maxSearchedGroups - parents.length);
    parents.push(...children.map((name) => `${parent}/${name}`));
  }
  return null;
}

function subdirectories(path: string): readonly string[] {
  try {
    return readdirSync(path, { withFileTypes: true }).flatMap((one) => (one.isDirectory() ? one.name : []));
  } catch {
    return [];
  }
}

/** Null for an unlimited cgroup: "max" in v2, and -1 in v1. */
export function cpuQuota(directory: string, read: (path: string) => string): CpuQuota | null {
  const [quota, period] = (read(`${directory}/cpu.max`) || read(`${directory}/cpu.cfs_quota_us`)).split(" ");
  if (!(Number(quota) > 0)) return null;
  const periodSeconds = Number(period ?? read(`${directory}/cpu.cfs_period_us`)) / 1e6;
  return periodSeconds > 0 ? { directory, periodSeconds } : null;
}
