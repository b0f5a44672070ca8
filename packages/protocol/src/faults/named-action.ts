// core: pure

import { shellWord } from "../untrusted/shell-word.ts";
import { clip, type Fault, maxTextLength } from "./fault.ts";

/** Fills in the node and GPU in a recommended action, so that its commands can be copied and run on any host. */
export function namedAction(action: string, nodeId: string, subject: string): string {
  const named = action
    .replace(/(?<=ringrift [a-z]+ |--node |nodeName=)NODE\b/g, () => shellWord(nodeId))
    .replace(/on NODE\b/g, `on ${nodeId}`);
  return subject.startsWith("gpu:") ? named.replaceAll("BUS_ID", subject.slice("gpu:".length)) : named;
}

/** The fault with its action filled in. The remedy keeps its placeholders. */
export function withNodeName<Own extends Fault>(fault: Own, nodeId: string): Own {
  return { ...fault, action: clip(namedAction(fault.action, nodeId, fault.subject), maxTextLength) };
}

/** Restores the placeholders in a parsed or stored text. Only a name in the position of an argument is replaced: a node can be called "node". */
export function withPlaceholders(text: string, nodeId: string | null, subject: string): string {
  const general = text.replace(/(?<=ringrift [a-z]+ |--node |nodeName=|\bon )[\w-]+(?:\.[\w-]+)*/g, (word) =>
    word === nodeId ? "NODE" : word,
  );
  const [, busId] = /^gpu:(\w+:\S+)$/.exec(subject) ?? [];
  return busId === undefined ? general : general.replaceAll(busId, "BUS_ID");
}
