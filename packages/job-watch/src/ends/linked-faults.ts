// core: pure
import {
  canFailLaterJobs,
  faultLagSeconds,
  faultRole,
  faultWindowSeconds,
  kernelDelaySeconds,
} from "@ringrift/diagnosis/internal";
import type { OomKill } from "@ringrift/probe-kit/internal";
import type { CheckReport, GpuError, OpenFault } from "@ringrift/protocol";
import { byUrgency, type LinkedFault, maxLinkedFaults } from "@ringrift/protocol/internal";
import { ownerOfCgroup } from "../owners/cgroup-owner.ts";
import type { KnownRank } from "../ranks/known-rank.ts";

/** What is wrong with the node now. */
export interface NodeEvidence {
  readonly faults: readonly OpenFault[];
  readonly gpuErrors: readonly GpuError[];
  readonly oomKills: readonly OomKill[];
  readonly checks?: readonly CheckReport[];
}

/** When a fault must have begun to be related to the exits. Unlike a check, the kernel log has the exact time. */
interface Window {
  readonly from: number;
  readonly lastLogged: number;
  readonly lastFound: number;
}

type Link = Pick<LinkedFault, "at" | "link" | "rank" | "isRemote" | "isUnused">;

/**
 * The faults that concern these exited ranks: by PID, cgroup or GPU, or because they affect the whole node.
 *
 * @param childPids Processes that the job's output reports as failed, such as data loader workers.
 */
export function linkFaults(
  group: readonly KnownRank[],
  childPids: readonly number[],
  node: NodeEvidence,
  now: number,
): readonly LinkedFault[] {
  const { faults, gpuErrors, oomKills } = node;
  const exits = group.map(({ processAt }) => processAt);
  const [from, last] = [Math.min(...exits) - faultWindowSeconds, Math.max(...exits)];
  const window = { from, lastLogged: last + kernelDelaySeconds, lastFound: last + faultWindowSeconds };
  const killed = oomKills.flatMap((kill) => linkKill(kill, group, childPids, window) ?? []);
  const others = faults.toSorted(byUrgency).flatMap((fault): LinkedFault[] => {
    const { kind, subject, severity, summary, xid } = fault;
    const at = Math.round(now - fault.ageSeconds);
    const role = faultRole(fault);
    if (role === null || role === "oom" || at > window.lastFound) return [];
    const link = subject.startsWith("gpu:")
      ? linkGpuFault(fault, at, group, gpuErrors, window)
      : linkNodeFault(fault, at, node, window);
    return link === null
      ? []
      : [{ kind, subject, severity, summary, ...(xid !== undefined && { xid }), ...link }];
  });
  const priority = (fault: LinkedFault): number =>
    fault.link !== "node" ? 0 : fault.at >= from ? 1 : faultRole(fault) === "storage" ? 2 : 3;
  return [...killed.slice(0, 1), ...others.sort((a, b) => priority(a) - priority(b))].slice(
    0,
    maxLinkedFaults,
  );
}

/** A candidate only: the output that it must fit can be on another node. */
function linkNodeFault(
  fault: OpenFault,
  at: number,
  { oomKills, checks = [] }: NodeEvidence,
  { from }: Window,
): Link | null {
  if (at < from && (!canFailLaterJobs(fault) || fault.backSeconds !== undefined)) return null;
  // The kernel contained this memory error by killing the processes that used the page.
  const isContained = oomKills.some(
    (kill) => kill.isMemoryError && Math.abs(kill.at - at) <= faultWindowSeconds,
  );
  if (fault.kind === "hardware_error" && isContained) return null;
  const networkMounts = checks.find(({ check }) => check === "network-mounts")?.readings ?? [];
  const isRemote = networkMounts.some(({ labels }) => fault.subject === `mount:${labels.mount}`);
  return { at, link: "node", rank: null, ...(isRemote && { isRemote }) };
}

function linkKill(
  kill: OomKill,
  group: readonly KnownRank[],
  childPids: readonly number[],
  window: Window,
): LinkedFault | null {
  if (kill.at > window.lastLogged) return null;
  const victim = group.find(({ pid, startedAt }) => pid === kill.pid && kill.at >= (startedAt ?? 0) - 1);
  if (victim !== undefined) return killFault(kill, "pid", victim.rank);
  if (kill.at < window.from) return null;
  const [member, ...others] = group.filter((rank) => isInCgroup(rank, kill.cgroup));
  // In a pod with one rank, the victim is that rank or one of its workers.
  const isOnlyRankOfPod = member?.owner.kind === "kubernetes" && others.length === 0;
  if (member !== undefined) return killFault(kill, "cgroup", isOnlyRankOfPod ? member.rank : null);
  return childPids.includes(kill.pid) ? killFault(kill, "pid", null) : null;
}

function linkGpuFault(
  fault: OpenFault,
  at: number,
  group: readonly KnownRank[],
  gpuErrors: readonly GpuError[],
  { from, lastLogged }: Window,
): Link | null {
  const gpu = fault.subject.slice("gpu:".length);
  const errors = gpuErrors.filter((error) => error.gpu === gpu && error.at >= from);
  if (at > lastLogged && errors.length > 0 && errors.every((error) => error.at > lastLogged)) return null;
  for (const error of errors) {
    const hit = group.find(({ pid }) => pid === error.pid);
    if (hit !== undefined) return { at: Math.round(error.at), link: "pid", rank: hit.rank };
  }
  const role = faultRole(fault);
  const users = group.filter(({ gpus }) => gpus.includes(gpu));
  // An application error belongs to the process that caused it, not to others on the same GPU.
  if (users.length === 0 || role === "application" || (role !== "hardware" && at < from)) return null;
  const wasInUse = ({ startedAt, processAt, gpuWork }: KnownRank): boolean =>
    (startedAt ?? 0) <= at && (gpuWork?.at ?? processAt) >= at - faultLagSeconds;
  return {
    at,
    link: "gpu",
    ...(!users.some(wasInUse) && { isUnused: true }),
    rank: new Set(users.map(({ rank }) => rank)).size === 1 ? (users[0]?.rank ?? null) : null,
  };
}

function isInCgroup({ owner, pod }: KnownRank, cgroup: string | null): boolean {
  const found = cgroup === null ? null : ownerOfCgroup(`0::${cgroup}`, false);
  const own = pod ?? owner;
  return found?.kind === own.kind && found.id === own.id;
}

function killFault(
  { pid, isAtLimit, isMemoryError, at }: OomKill,
  link: "pid" | "cgroup",
  rank: number | null,
): LinkedFault {
  const hit = { subject: `process:${pid}`, at: Math.round(at), link, rank };
  if (isMemoryError)
    return {
      ...hit,
      kind: "hardware_error",
      severity: "critical",
      summary: `Process ${pid} was killed by an uncorrectable memory error`,
    };
  const why = isAtLimit ? "the job exceeded its memory limit" : "the node ran out of memory";
  return {
    kind: "out_of_memory",
    ...hit,
    severity: isAtLimit ? "info" : "warning",
    summary: `Process ${pid} was OOM-killed: ${why}`,
  };
}
