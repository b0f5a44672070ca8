import { exitCodes } from "@ringrift/program/internal";
import { RingRiftError } from "@ringrift/protocol";
import type { LabelOption } from "./ask/node-label.ts";
import { isPlainName, targetNodes } from "./ask/node-names.ts";
import { type Answer, type CommandLine, notice } from "./command-line.ts";

interface BatchOptions extends LabelOption {
  /** Of the JSON document that collects the answers. Without it, a single plain name prints its answer unwrapped. */
  readonly schema?: string;
  /** Runs once, before the first node. It throws to cancel the batch. */
  readonly before?: (nodes: readonly string[]) => Promise<void>;
  /** Runs after the last node, and returns further fields for the JSON document. */
  readonly after?: () => Promise<object>;
}

/** Runs an action on each node of a list and prints the results, continuing after a node that fails. */
export async function forEachNode(
  line: CommandLine,
  words: readonly string[],
  { schema, label, before, after }: BatchOptions,
  act: (node: string, index: number, nodes: readonly string[]) => Promise<Answer>,
): Promise<void> {
  const nodes = await targetNodes(line, words, label);
  await before?.(nodes);
  const isCollected =
    line.asJson && (schema !== undefined || label !== undefined || !isPlainName(words.join(" ")));
  const answers: unknown[] = [];
  for (const [index, node] of nodes.entries())
    try {
      const answer = await act(node, index, nodes);
      if (isCollected) answers.push(answer.json);
      else line.print(answer);
    } catch (error) {
      if (!isNodeError(error) || nodes.length === 1) throw error;
      notice(`${node}  ${error.message}`);
      process.exitCode = exitCodes.failed;
    }
  const more = await after?.();
  if (isCollected)
    line.print({ json: { schema: schema ?? "ringrift.node-answers/1", answers, ...more }, screen: "" });
}

export function isNodeError(error: unknown): error is RingRiftError {
  return error instanceof RingRiftError && ["REFUSED", "NOT_FOUND", "NOT_NOW"].includes(error.code);
}
