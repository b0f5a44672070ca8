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
/** `label` confirms that the list is filtered. */
const matchesSchema = z.object({
  label: z.string(),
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
  const path = `/v1/nodes?${new URLSearchParams({ label })}`;
  const { value } = await line.ask((server) => getAnswer(path, matchesSchema, server));
  return value.nodes.map(({ id }) => id).sort(new Intl.Collator("en", { numeric: true }).compare);
}
