import { nextStepOf, textBesideCommand } from "@ringrift/presentation/internal";
import type { AdviceStep } from "@ringrift/protocol";
import { wrap } from "./table.ts";

/** The steps up to the next one, its command, and the later steps. The command is not wrapped, so that it can be copied. */
export function adviceLines(steps: readonly AdviceStep[], indent: number, width?: number): string[] {
  const next = nextStepOf(steps);
  const end = next?.command ? steps.indexOf(next) + 1 : steps.length;
  const paragraph = (part: readonly AdviceStep[]): string[] =>
    part.length === 0 ? [] : [wrap(textBesideCommand(part), indent, width)];
  return [
    ...paragraph(steps.slice(0, end)),
    ...(next?.command ? [" ".repeat(indent) + next.command] : []),
    ...paragraph(steps.slice(end)),
  ];
}
