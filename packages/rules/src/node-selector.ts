// core: pure
import { expandNodeList, matchesGlob } from "@ringrift/protocol/internal";

type Selector = (id: string) => boolean;

/** Rules are evaluated for every report, so each list is expanded only once. */
const selectors = new WeakMap<object, Selector>();

/** Whether a rule's node list includes this node. Rules are loaded before any node is known, so letter case is always ignored. */
export function selectsNode(rule: { readonly nodes: string | null }, id: string): boolean {
  if (rule.nodes === null) return true;
  const selector = selectors.get(rule) ?? compile(rule.nodes.toLowerCase());
  selectors.set(rule, selector);
  return selector(id.toLowerCase());
}

function compile(list: string): Selector {
  // Loading the rules file reports the invalid parts.
  const names = new Set(expandNodeList(list, () => undefined));
  const patterns = [...names].filter((name) => name.includes("*"));
  return (id) => names.has(id) || patterns.some((pattern) => matchesGlob(pattern, id));
}
