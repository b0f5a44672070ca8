import { withCommandName } from "@ringrift/presentation/internal";
import type { JSX } from "preact";

/** The text with commands that people can type as they stand. */
export function typed(text: string): string {
  return withCommandName(text, document.documentElement.dataset.command ?? "ringrift");
}

/** A text for people whose commands stand between backticks. */
export function Advice({ text }: { text: string }): JSX.Element {
  const parts = typed(text).split("`");
  return <>{parts.map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>))}</>;
}
