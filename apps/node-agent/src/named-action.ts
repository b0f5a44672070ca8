// core: pure
import { shellWord } from "@ringrift/protocol/internal";

/** The commands of an advice with the names of this node and GPU, so that they can be copied and work on any host. */
export function namedAction(action: string, nodeId: string, subject: string): string {
  const named = action
    .replace(/(?<=ringrift (?:accept|validate) )NODE\b/g, () => shellWord(nodeId))
    .replace(/on NODE\b/g, `on ${nodeId}`)
    .replace(/ringrift (?:logs|daemon start) [\w.-]*\w/g, `$& --node ${shellWord(nodeId)}`);
  return subject.startsWith("gpu:") ? named.replaceAll("BUS_ID", subject.slice("gpu:".length)) : named;
}
