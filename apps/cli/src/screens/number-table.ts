import { pad, screenWidth, textWidth, tint, wrap } from "./table.ts";

/** A name followed by right-aligned numbers. On a narrow screen each row becomes a list, so that no number is lost. */
export function numberTable(heading: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = heading.map((title, at) =>
    Math.max(title.length, ...rows.map((row) => textWidth(row[at] ?? ""))),
  );
  const [nameWidth = 0, ...numberWidths] = widths;
  const room = Math.min(nameWidth, screenWidth() - numberWidths.reduce((sum, width) => sum + width + 2, 0));
  if (room < (heading[0]?.length ?? 0)) return rows.map((row) => listed(heading, row)).join("\n");
  const line = ([name = "", ...numbers]: readonly string[]): string =>
    [
      textWidth(name) > room ? `${wrap(name, 0)}\n${" ".repeat(room)}` : pad(name, room),
      ...numbers.map((text, at) => text.padStart(numberWidths[at] ?? 0)),
    ].join("  ");
  return [tint(line(heading), "dim"), ...rows.map(line)].join("\n");
}

function listed(heading: readonly string[], [name = "", ...numbers]: readonly string[]): string {
  // No-break spaces keep each number on the line of its label.
  const pairs = numbers.map((text, at) => `${heading[at + 1]} ${text}`.replaceAll(" ", "\u00a0"));
  return `${wrap(name, 0)}\n${wrap(pairs.join(", "), 2).replaceAll("\u00a0", " ")}`;
}
