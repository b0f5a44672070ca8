// core: pure

import { silencedNodes } from "@ringrift/presentation/internal";
import { type Alert, type FaultKind, faultCatalog, type Silence } from "@ringrift/protocol";
import { matchesGlob, nearestName } from "@ringrift/protocol/internal";
import { type LabeledNode, labelsOf, matchesConvertedLabel, matchesLabel } from "@ringrift/rules/internal";

/**
 * The silence of an alert now, the one that lasts longest; null when there is none.
 *
 * @param labels Of the node of the alert, as {@link labelsOf} gives them; none for an alert of the cluster.
 */
export function silenceOf(
  alert: Pick<Alert, "node" | "kind">,
  labels: Readonly<Record<string, string>>,
  silences: readonly Silence[],
  nowSeconds: number,
): Silence | null {
  let longest: Silence | null = null;
  for (const silence of silences) {
    if (silence.at > nowSeconds + clockToleranceSeconds || silence.until <= nowSeconds) continue;
    if (silence.until > (longest?.until ?? 0) && fitsAlert(silence, alert, labels)) longest = silence;
  }
  return longest;
}

/** Servers' clocks differ: a silence that was made on another one counts at once. */
const clockToleranceSeconds = 300;

function fitsAlert(
  { node, kind, label }: Silence,
  alert: Pick<Alert, "node" | "kind">,
  labels: Readonly<Record<string, string>>,
): boolean {
  return (
    (node === undefined || fitsNode(node, alert.node ?? "")) &&
    (kind === undefined || matchesGlob(kind, alert.kind)) &&
    (label === undefined || silencesLabel(label, labels))
  );
}

/** A wildcard matches only the written value: `rack=1*` must not mute rack 01. */
function silencesLabel(pattern: string, labels: Readonly<Record<string, string>>): boolean {
  return matchesLabel(pattern, labels) || (!pattern.includes("*") && matchesConvertedLabel(pattern, labels));
}

function fitsNode(nodes: string, id: string): boolean {
  return silencedNodes(nodes).some((name) => matchesGlob(name, id));
}

/**
 * Says why a silence will probably never hide anything, as a mistyped one does: a sentence for people; null when it may.
 */
export function silenceProblem(
  { node, kind, label }: Pick<Silence, "node" | "kind" | "label">,
  nodes: readonly LabeledNode[],
): string | null {
  if (kind !== undefined && !isKnownKind(kind)) {
    const near = nearestName(kind, Object.keys(faultCatalog));
    return `Unknown fault kind ${kind}.${near === null ? "" : ` Did you mean ${near}?`}`;
  }
  const patterns = silencedNodes(node ?? "*");
  const named = nodes.filter(({ id }) => patterns.some((pattern) => matchesGlob(pattern, id)));
  if (node !== undefined && named.length === 0) return `No node matches ${node}.`;
  if (label === undefined || named.some((one) => silencesLabel(label, labelsOf(one)))) return null;
  return `No node${node === undefined ? "" : ` matching ${node}`} has the label ${label}.`;
}

function isKnownKind(kind: string): boolean {
  const kinds = Object.keys(faultCatalog) as FaultKind[];
  return kind.startsWith("custom:") || kinds.some((known) => matchesGlob(kind, known));
}
