// core: pure

import type { NodeIndex } from "@ringrift/cluster-state/internal";
import { RingRiftError } from "@ringrift/protocol";
import { naturalOrder, selectNodes } from "@ringrift/protocol/internal";

const maxSuggestions = 20;

export interface NodeSelection {
  /** Node IDs and wildcards. */
  readonly names?: readonly string[] | undefined;
  readonly label?: string | undefined;
}

/** The nodes that match every given filter. @throws RingRiftError `NODE_UNKNOWN`, `NODE_LIST_INVALID`, `LABEL_UNKNOWN` */
export function selectedIds(index: NodeIndex, { names, label }: NodeSelection = {}): readonly string[] {
  const named = names && new Set(selectNodes(names, index.ids));
  const labeled = label === undefined ? index.ids : withLabel(label, index);
  return named === undefined ? labeled : labeled.filter((id) => named.has(id));
}

function withLabel(label: string, index: NodeIndex): readonly string[] {
  const matched = index.withLabel(label);
  if (matched.length > 0) return matched;
  const [key = ""] = label.split("=");
  const sameKey = [...(index.labels.get(key)?.keys() ?? [])].map((value) => `${key}=${value}`);
  throw new RingRiftError(`No node has the label ${label}.`, {
    code: "LABEL_UNKNOWN",
    nextStep:
      sameKey.length > 0
        ? `Existing labels: ${listText(sameKey)}.`
        : `Expected KEY=VALUE. Existing keys: ${listText([...index.labels.keys()]) || "none"}.`,
  });
}

function listText(items: readonly string[]): string {
  const sorted = items.toSorted(naturalOrder);
  const more = sorted.length - maxSuggestions;
  return `${sorted.slice(0, maxSuggestions).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
