// core: pure

import { silenceProblem } from "@ringrift/alerts/internal";
import { type NodeHealth, RingRiftError } from "@ringrift/protocol";
import { selectNodes } from "@ringrift/protocol/internal";
import { labelsOf } from "@ringrift/rules/internal";

const maxSuggestions = 20;

export interface NodeSelection {
  /** Node IDs and wildcards. */
  readonly names?: readonly string[] | undefined;
  readonly label?: string | undefined;
}

/** The nodes that match every given filter. @throws RingRiftError `NODE_UNKNOWN`, `NODE_LIST_INVALID`, `LABEL_UNKNOWN` */
export function selectedNodes(
  nodes: readonly NodeHealth[],
  { names, label }: NodeSelection = {},
): readonly NodeHealth[] {
  const named =
    names &&
    new Set(
      selectNodes(
        names,
        nodes.map(({ id }) => id),
      ),
    );
  const labeled =
    label === undefined
      ? nodes
      : withLabel(
          label,
          nodes.filter(({ role }) => role !== "server"),
        );
  return named === undefined ? labeled : labeled.filter(({ id }) => named.has(id));
}

/** The nodes that a silence with this label would match. */
function withLabel(label: string, nodes: readonly NodeHealth[]): readonly NodeHealth[] {
  const matched = nodes.filter((node) => silenceProblem({ label }, [node]) === null);
  if (matched.length > 0) return matched;
  const [key] = label.split("=");
  const labels = nodes.flatMap((node) => Object.entries(labelsOf(node)));
  const sameKey = labels.filter(([name]) => name === key).map((pair) => pair.join("="));
  throw new RingRiftError(`No node has the label ${label}.`, {
    code: "LABEL_UNKNOWN",
    nextStep:
      sameKey.length > 0
        ? `Existing labels: ${listText(sameKey)}.`
        : `Expected KEY=VALUE. Existing keys: ${listText(labels.map(([name]) => name)) || "none"}.`,
  });
}

function listText(items: readonly string[]): string {
  const sorted = [...new Set(items)].sort(new Intl.Collator("en", { numeric: true }).compare);
  const more = sorted.length - maxSuggestions;
  return `${sorted.slice(0, maxSuggestions).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
