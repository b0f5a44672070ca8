import { listOption } from "@ringrift/program/internal";
import { RingRiftError } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";
import type { Option } from "commander";
import { z } from "zod";
import { type CommandLine, notice } from "../command-line.ts";
import { badValue, readOnce } from "../option-value.ts";
import { getAnswer } from "./client.ts";

export interface LabelOption {
  readonly label?: string | undefined;
}

const maxListed = 40;
const matchesSchema = z.object({
  label: z.string().optional(),
  nodes: z.array(z.object({ id: z.string() })),
});

/** `--label`, for every command that takes a node list. Pass its value to `forEachNode`, `targetNodes` or `filteredNodes`. */
export function labelOption(): Option {
  return listOption(
    "--label <key=value>",
    "Select nodes by label, such as rack=r12 (* is a wildcard)",
  ).argParser((text: string, before?: string) => {
    if (text.trim() === "") throw badValue("label", text, "KEY=VALUE, such as rack=r12");
    return readOnce("label")(text, before);
  });
}

/**
 * Resolves a label, and reports the matches on standard error. Offline nodes match too.
 *
 * @param among Limits the matches to these nodes.
 * @throws RingRiftError if nothing matches
 */
export async function labeledNodes(
  line: CommandLine,
  label: string,
  among?: Iterable<string>,
): Promise<readonly string[]> {
  const allowed = among && new Set(among);
  const ids = (await fetchMatches(line, label)).filter((id) => allowed?.has(id) ?? true);
  if (ids.length === 0)
    throw new RingRiftError(`None of the specified nodes has the label ${label}.`, {
      code: "NODE_UNKNOWN",
      nextStep: `List the nodes that have it with: ringrift nodes --label ${shellWord(label)}`,
    });
  const count = `${ids.length} ${allowed ? "of the specified nodes" : ids.length === 1 ? "node" : "nodes"}`;
  const more = ids.length > maxListed ? ` and ${ids.length - maxListed} more` : "";
  notice(`${label} matches ${count}: ${ids.slice(0, maxListed).join(", ")}${more}`);
  return ids;
}

async function fetchMatches(line: CommandLine, label: string): Promise<readonly string[]> {
  const { value } = await line.ask(async (server) => {
    const answer = await getAnswer(`/v1/nodes?${new URLSearchParams({ label })}`, matchesSchema, server);
    if (answer.label !== undefined) return answer.nodes;
    // An older server ignores the parameter and lists every node.
    throw new RingRiftError(`${server.server} does not support selecting nodes by label.`, {
      code: "NOT_NOW",
      nextStep: "Upgrade it, or specify the nodes by name.",
    });
  });
  return value.map(({ id }) => id).sort(new Intl.Collator("en", { numeric: true }).compare);
}
