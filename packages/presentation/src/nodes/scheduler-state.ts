// core: pure
import type { RecoveryMemory } from "@ringrift/protocol";
import type { SchedulableNode } from "@ringrift/protocol/internal";
import { drainsText, schedulerNames } from "./drain-text.ts";

/**
 * The scheduler state of the nodes of one fault: which are drained, and which can still get jobs. It is empty if no
 * scheduler reported on them, because a node's health does not affect scheduling.
 *
 * @param timeText Formats a Unix time in seconds for the reader.
 */
export function schedulingText(
  nodes: readonly string[],
  { drains, schedulable = [] }: Pick<RecoveryMemory, "drains" | "schedulable">,
  timeText: (seconds: number) => string,
): string {
  const undrained = new Set(nodes);
  for (const { node } of drains) undrained.delete(node);
  const exposed = schedulable.filter(({ node }) => undrained.has(node));
  return `${drainsText(nodes, drains, timeText)} ${notDrainedText(exposed, nodes.length)}`.trim();
}

function notDrainedText(exposed: readonly SchedulableNode[], total: number): string {
  if (exposed.length === 0) return "";
  const isUnhealthy = exposed.every(({ state }) => state === "unhealthy" || state === "evicted");
  const names = [...new Set(exposed.map(({ scheduler }) => schedulerNames[scheduler]))].join(" and ");
  const share = exposed.length === total ? "all" : `${exposed.length} of the`;
  const where = total === 1 ? "here" : `on ${share} ${total} nodes`;
  return `${isUnhealthy ? "Unhealthy, not" : "Not"} drained: ${names} can still schedule jobs ${where}.`;
}
