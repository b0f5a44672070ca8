import { computed, type ReadonlySignal, signal } from "@preact/signals";
import type { LiveNeed } from "@ringrift/protocol/internal";
import { summary } from "./live.ts";

/** The row that shows the names of its nodes; one at a time. */
export const openRow = signal("");

export function rowKey({ alerts, node, nodes, fault }: LiveNeed): string {
  return alerts[0] ?? `${node ?? nodes?.[0]} ${fault.kind} ${fault.subject ?? fault.summary}`;
}

/** Some nodes as a set that stays the same while they do, so that the map is not drawn anew with each summary. */
export function nodeSet(read: () => readonly string[] | undefined): ReadonlySignal<ReadonlySet<string>> {
  const names = computed(() => read()?.toSorted().join(" ") ?? "");
  return computed(() => new Set(names.value.split(" ").filter(Boolean)));
}

/** The nodes of the open row, which stand out on the map. */
export const openNodes = nodeSet(
  () => summary.value?.needs.find((need) => rowKey(need) === openRow.value)?.nodes,
);
