import type { AlertRow } from "@ringrift/protocol";
import { expandNodeList, matchNodes } from "@ringrift/protocol/internal";
import type { CommandLine } from "../command-line.ts";
import { fetchAlerts } from "./alert-list.ts";
import { findById } from "./id-prefix.ts";
import { knownNodes } from "./node-names.ts";

interface AlertTargets {
  readonly open: readonly AlertRow[];
  /** Alerts specified by ID or ID prefix. */
  readonly byId: readonly AlertRow[];
  /** The remaining names, each of which matches at least one of `known`. */
  readonly nodeNames: readonly string[];
  readonly known: readonly string[];
}

/** Sorts arguments into nodes and alert IDs. A node name takes precedence over an ID prefix. @throws as `findById` */
export async function alertTargets(line: CommandLine, words: readonly string[]): Promise<AlertTargets> {
  const names = expandNodeList(words.join(" "));
  const [{ alerts: open }, listed] = await Promise.all([fetchAlerts(line), knownNodes(line)]);
  const known = [...listed, ...open.flatMap(({ node }) => node ?? [])];
  const matches = matchNodes(names, known);
  const isNode = (name: string): boolean => matches.get(name)?.length !== 0;
  const byId = names
    .filter((name) => !isNode(name))
    .map((name) => findById(open, name, "node or open alert", "ringrift alerts --all, ringrift nodes"));
  return { open, byId, nodeNames: names.filter(isNode), known };
}
