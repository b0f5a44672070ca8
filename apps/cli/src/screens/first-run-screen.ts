import type { FirstRun } from "@ringrift/protocol/internal";
import { stateWord, table, tint, wrap } from "./table.ts";

/**
 * What the status shows of a cluster without GPUs, in blocks: its host, the checks that did not pass, and what to do next.
 *
 * @param all Also the checks that passed.
 */
export function firstRunBlocks({ text, host, steps }: FirstRun, all: boolean): readonly string[] {
  const { amounts = [], checks = [] } = host ?? {};
  const width = Math.max(...amounts.map(({ name }) => name.length)) + 2;
  const facts = [
    wrap(text, 0),
    ...amounts.map(({ name, amount, of }) => hanging(name.padEnd(width), `${amount} ${of}`)),
  ];
  const rows = checks
    .filter(({ state }) => all || state !== "healthy")
    .map((check) => [check.name, stateWord(check.state), check.text]);
  const next = steps.flatMap(({ title, text: how, commands: [first] }, index) => [
    hanging(`${index + 1}. `, title),
    ...(how === "" ? [] : [tint(wrap(how.replaceAll("`", ""), 3), "dim")]),
    // In one piece, to be copied.
    ...(first === undefined ? [] : [`   ${first.command}`]),
  ]);
  return [
    facts.join("\n"),
    ...(rows.length === 0 ? [] : [table(["CHECK", "STATE", "REASON"], rows)]),
    [tint("Next steps:", "dim"), ...next].join("\n"),
  ];
}

/** A text whose further lines begin below its first word. */
function hanging(before: string, text: string): string {
  return before + wrap(text.trimEnd(), before.length).trimStart();
}
