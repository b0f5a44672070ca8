// core: pure

import { silencedNodes } from "@ringrift/presentation/internal";
import { type Alert, faultCatalog, type Silence } from "@ringrift/protocol";
import { matchesGlob, nearestName } from "@ringrift/protocol/internal";
import { type LabeledNode, labelsOf, matchesConvertedLabel, matchesLabel } from "@ringrift/rules/internal";

/**
 * The active silence that matches an alert and expires last, or null.
 *
 * @param labels The {@link labelsOf} the alert's node. Empty for a cluster alert.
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
    if (silence.until > (longest?.until ?? 0) && matchesAlert(silence, alert, labels)) longest = silence;
  }
  return longest;
}

/** Allows for clock skew, so that a silence created on another server applies immediately. */
const clockToleranceSeconds = 300;

function matchesAlert(
  { node, kind, label }: Silence,
  alert: Pick<Alert, "node" | "kind">,
  labels: Readonly<Record<string, string>>,
): boolean {
  return (
    (node === undefined || matchesNode(node, alert.node ?? "")) &&
    (kind === undefined || matchesGlob(kind, alert.kind)) &&
    (label === undefined || silencesLabel(label, labels))
  );
}

/** A wildcard matches only the written value: `rack=1*` must not mute rack 01. */
export function silencesLabel(pattern: string, labels: Readonly<Record<string, string>>): boolean {
  return matchesLabel(pattern, labels) || (!pattern.includes("*") && matchesConvertedLabel(pattern, labels));
}

function matchesNode(nodes: string, id: string): boolean {
  return silencedNodes(nodes).some((name) => matchesGlob(name, id));
}

/** Explains why a silence will probably never match, as after a typo. Null if it can match. */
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
  return kind.startsWith("custom:") || Object.keys(faultCatalog).some((known) => matchesGlob(kind, known));
}
