// core: pure
import { type LabelledNode, labelsOf, silenceMistake } from "@ringrift/orchestrator";
import { RingRiftError } from "@ringrift/protocol";

const maxSuggestions = 20;

/** IDs of the nodes that a silence with this label would match. @throws RingRiftError `LABEL_UNKNOWN` if there are none */
export function selectByLabel(label: string, nodes: readonly LabelledNode[]): ReadonlySet<string> {
  const matched = nodes.filter((node) => silenceMistake({ label }, [node]) === null);
  if (matched.length > 0) return new Set(matched.map(({ id }) => id));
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
