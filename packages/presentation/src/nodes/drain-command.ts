import type { Alert, JobKind, RecoveryMemory, Scheduler } from "@ringrift/protocol";
import { clip, shellWord } from "@ringrift/protocol/internal";

/** The scheduler that started these jobs, or null if none is known. */
export function schedulerOfJobs(jobs: Iterable<{ readonly kind: JobKind }>): Scheduler | null {
  for (const { kind } of jobs) if (kind === "slurm" || kind === "kubernetes") return kind;
  return null;
}

type Scheduling = Pick<RecoveryMemory, "drains" | "schedulable" | "remedies">;

/** `ringrift` if the servers may drain nodes, and their scheduler knows these; otherwise the scheduler. */
export function drainTool(
  { remedies, drains, schedulable = [], scheduler }: Scheduling & { readonly scheduler: Scheduler | null },
  nodes: readonly string[],
): Scheduler | "ringrift" | null {
  const ids = new Set(nodes);
  return remedies && [...schedulable, ...drains].some(({ node }) => ids.has(node)) ? "ringrift" : scheduler;
}

/** One for each GPU of a typical node. */
const maxDrainReasons = 8;
const maxReasonLength = 200;

type NodeSummary = Pick<Alert, "node" | "summary">;

/** @param alerts Give each node its own reason. `common` is the fallback. */
export function drainCommand(
  tool: Scheduler | "ringrift",
  nodes: readonly string[],
  common: string,
  alerts: readonly NodeSummary[] = [],
): string {
  // Not "kubectl drain", which evicts running pods.
  if (tool === "kubernetes")
    return `kubectl cordon ${nodes.map((node) => shellWord(node.toLowerCase())).join(" ")}`;
  const summaries = new Map(alerts.toReversed().map(({ node, summary }) => [node, summary]));
  const byReason = Map.groupBy(nodes, (node) => summaries.get(node) ?? common);
  const drain = (reason: string, names: readonly string[]): string =>
    tool === "ringrift"
      ? `ringrift drain ${shellWord(names.join())} --reason ${shellWord(clip(reason, maxReasonLength))}`
      : `scontrol update nodename=${shellWord(names.join())} state=drain reason=${shellWord(reason)}`;
  if (byReason.size > maxDrainReasons) return drain(common, nodes);
  return [...byReason].map(([reason, names]) => drain(reason, names)).join("; ");
}
