import type { Silence } from "../api/alerts.ts";

/** Most characters of the nodes that one silence names: older servers write them into an event. */
export const maxSilencedLength = 700;
const mostNamed = 3;

/** The nodes that a silence names, such as `gpu-1,gpu-2`; each may have a `*`. */
export function silencedNodes(node: string): readonly string[] {
  return node
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "");
}

/** What a silence is about, for people: `gpu_slowed on gpu-*`. */
export function silenceText({ node, kind, label }: Pick<Silence, "node" | "kind" | "label">): string {
  return `${kind ?? "all alerts"} on ${nodesText(node)}${label === undefined ? "" : ` with the label ${label}`}`;
}

function nodesText(node = "*"): string {
  if (node === "*") return "all nodes";
  const names = silencedNodes(node);
  const more = names.length - mostNamed;
  return more <= 1 ? names.join(", ") : `${names.slice(0, mostNamed).join(", ")} and ${more} more`;
}
