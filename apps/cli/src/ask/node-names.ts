import { exitCodes } from "@ringrift/program/internal";
import { expandNodeList, matchNodeList, matchNodes, selectNodes } from "@ringrift/protocol/internal";
import { CommanderError } from "commander";
import { z } from "zod";
import { type CommandLine, notice } from "../command-line.ts";
import { badValue } from "../option-value.ts";
import { getAnswer } from "./client.ts";
import { type LabelOption, labeledNodes } from "./node-label.ts";

const nodesSchema = z.object({ nodes: z.array(z.object({ id: z.string(), role: z.string() })) });

/** True for a single name, as opposed to a list, range or wildcard. */
export function isPlainName(text: string): boolean {
  return /^[^\s,*[\]]+$/.test(text);
}

/** @throws CommanderError if a command was given nothing to act on */
export function assertSelection(words: readonly string[], label: string | undefined, what = "nodes"): void {
  if (words.length === 0 && label === undefined)
    throw new CommanderError(exitCodes.usage, "nodes", `Specify ${what} or --label.`);
}

/** IDs of all nodes, including servers and retired nodes. */
export async function knownNodes(line: CommandLine): Promise<readonly string[]> {
  return (await fetchNodes(line)).map(({ id }) => id);
}

/**
 * Resolves the nodes that a command acts on. Wildcards match only agents. Unknown plain names are passed on, since the server
 * reports each of them and may know nodes that it does not list.
 *
 * @param label Selects the nodes, or narrows `words` if there are any.
 * @throws RingRiftError if part of a list or range matches nothing
 */
export async function targetNodes(
  line: CommandLine,
  words: readonly string[],
  label?: string,
): Promise<readonly string[]> {
  assertSelection(words, label);
  if (label !== undefined)
    return await labeledNodes(line, label, words.length === 0 ? undefined : await targetNodes(line, words));
  const names = expandNodeList(words.join(" "));
  const nodes = await fetchNodes(line);
  const literal = new Set(names.map((name) => name.toLowerCase()));
  const known = nodes
    .filter(({ id, role }) => role !== "server" || literal.has(id.toLowerCase()))
    .map(({ id }) => id);
  if (!words.every(isPlainName)) return selectNodes(names, known);
  return [...new Set([...matchNodes(names, known)].map(([name, [id]]) => id ?? name))];
}

/** Resolves `--node` for a command that supports only one node. */
export async function targetNode(line: CommandLine, list: string): Promise<string> {
  const [node, ...others] = await targetNodes(line, [list]);
  if (node === undefined || others.length > 0) throw badValue("node", list, "a single node for this command");
  return node;
}

/**
 * Resolves the `--node` and `--label` filters. Names without a match are only a warning, because a node pool may be scaled to zero.
 *
 * @param seen Nodes in the data being filtered, which may have left the cluster.
 */
export async function filteredNodes(
  line: CommandLine,
  { node: list, label }: LabelOption & { readonly node?: string | undefined },
  seen: readonly string[],
): Promise<ReadonlySet<string> | undefined> {
  if (label !== undefined)
    return new Set(await labeledNodes(line, label, await filteredNodes(line, { node: list }, seen)));
  if (list === undefined) return undefined;
  if (seen.includes(list)) return new Set([list]);
  const { ids, warnings } = matchNodeList(list, [...seen, ...(await knownNodes(line))]);
  for (const warning of warnings) notice(`warning: ${warning}`);
  return new Set(ids);
}

async function fetchNodes(line: CommandLine): Promise<z.output<typeof nodesSchema>["nodes"]> {
  const { value } = await line.ask((server) => getAnswer("/v1/nodes", nodesSchema, server));
  return value.nodes;
}
