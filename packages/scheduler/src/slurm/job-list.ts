// core: pure
import { countJobs, type JobCount, unknownJobs } from "../job-count.ts";
import { jobsByNode, type SlurmJob } from "./job-records.ts";
import { hasJobActivity, isBusy, type SlurmNode, type SlurmNodes } from "./node.ts";

/** The active jobs at one moment. */
export interface JobList {
  /** The nodes just before the jobs were read. */
  readonly nodes: SlurmNodes;
  readonly byNode: ReadonlyMap<string, readonly SlurmJob[]>;
  /** A suspended job may be missing, and could be on any node. */
  readonly mayHideSuspended: boolean;
}

/** A node is empty only if it was idle, with no GPU allocated, before and after a job list that shows nothing on it. */
export function jobsOn(node: SlurmNode, list: JobList | null): JobCount {
  if (list === null) return unknownJobs;
  const ids = list.byNode.get(node.name)?.map(({ owner }) => owner.id) ?? [];
  const isUncertain =
    isBusy(node) ||
    node.used.devices + node.used.shares > 0 ||
    list.mayHideSuspended ||
    hasJobActivity(list.nodes.get(node.name), node);
  return ids.length === 0 && isUncertain ? unknownJobs : countJobs(ids);
}

/** Jobs in the other states keep their nodes busy. */
export function suspendedJobs(states: ReadonlyMap<string, string>): readonly string[] {
  return [...states].flatMap(([id, state]) => (/^(?:RUNNING|COMPLETING|CONFIGURING)$/.test(state) ? [] : id));
}

/**
 * A job that is requeued and restarted between two polls, or resized, keeps its state. This finds the candidates: the
 * jobs on nodes whose counters the known starts and ends do not explain.
 */
export function possiblyMoved(before: JobList, nodes: SlurmNodes, jobs: Iterable<SlurmJob>): Set<string> {
  const ids = new Set<string>();
  for (const [name, now] of jobsByNode(jobs)) {
    const [node, nodeBefore] = [nodes.get(name), before.nodes.get(name)];
    const earlier = new Set(before.byNode.get(name));
    const kept = now.filter((job) => earlier.has(job));
    const listed = now.reduce((sum, { gres }) => sum + (gres?.get(name)?.devices ?? 0), 0);
    const hasKnownChange = kept.length < Math.max(now.length, earlier.size);
    const isExplained =
      node !== undefined &&
      (hasKnownChange
        ? node.lastBusy === nodeBefore?.lastBusy && listed <= node.used.devices
        : !hasJobActivity(nodeBefore, node));
    if (!isExplained) for (const { owner } of kept) ids.add(owner.id);
  }
  return ids;
}
