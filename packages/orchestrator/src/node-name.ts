// core: pure
import type { Fault } from "@ringrift/protocol";
import { clip, maxTextLength, shellWord } from "@ringrift/protocol/internal";

/** The fault with commands in its `action` that can be copied. The remedy keeps its placeholders. */
export function withNodeName<Own extends Fault>(fault: Own, node: string): Own {
  return {
    ...fault,
    action: clip(
      fault.action.replace(/(?<=[ =])NODE\b/g, () => shellWord(node)),
      maxTextLength,
    ),
  };
}
