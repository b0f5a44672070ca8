import { tint, wrap } from "./table.ts";

const mostNamed = 5;

/** Names the nodes that did not say something, such as "jobs". */
export function unknownNodesText(what: string, nodes: readonly string[]): string {
  const named = nodes.slice(0, mostNamed).join(", ");
  const more = nodes.length > mostNamed ? ` and ${nodes.length - mostNamed} more nodes` : "";
  return wrap(`${tint("unknown", "warn")}  ${what} on ${named}${more}`, 0);
}
