// core: pure
import type { Fault } from "@ringrift/protocol";
import { singleLine } from "@ringrift/protocol/internal";

/** Mesh addresses are exempt: no client links them, and operators compare them with their settings. */
const urlStart = /(?<!\bwss?):\/\/[^\s/]*|\bwww\.[^\s/]*|\bmailto:\S*/gi;

/**
 * Text that a job or its user may have written, in a form that no chat or mail client interprets: one line, with URLs
 * defanged (`https[:]//example[.]org`), and without mentions, links or code blocks. Receivers such as Alertmanager
 * forward text to other services unescaped, so escaping for the receiver alone is not enough.
 */
export function inertText(text: string): string {
  return singleLine(text)
    .replace(urlStart, (start) => start.replace(/(?<!\[)(?:\.|:(?!\d))/g, "[$&]"))
    .replace(/(?<![A-Za-z\d])@(?=[\p{L}\d_&!])|@(?=channel|here|everyone)/gu, "[@]")
    .replace(/<(?=[!#]|at?\b|[a-z][\w+.-]*:)|\](?=\()/gi, "$& ")
    .replaceAll("`", "'");
}

/** The action keeps its links and commands: it comes from the fault catalog or from the operator. */
export function withInertTexts<
  Item extends Pick<Fault, "subject" | "summary" | "action" | "remedy" | "evidence">,
>(fault: Item): Item {
  const { subject, summary, action, remedy, evidence } = fault;
  return {
    ...fault,
    subject: singleLine(subject),
    summary: inertText(summary),
    action: singleLine(action),
    ...(remedy && {
      remedy: remedy.map(({ type, text, command }) => ({
        type,
        text: singleLine(text),
        ...(command !== undefined && { command: singleLine(command) }),
      })),
    }),
    ...(evidence && { evidence: inertText(evidence) }),
  };
}
