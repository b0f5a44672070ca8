import { type FabricMatrix, type FabricRow, fabricLegend } from "@ringrift/presentation/internal";
import { pad, screenWidth, signed, textWidth, tint, wrap } from "./table.ts";
import { outcomeTones } from "./validation-screen.ts";

const maxCleanRows = 10;

/** @param isShort Omits the long tail of nodes without problems. */
export function fabricScreen(matrix: FabricMatrix, isShort: boolean, width: number = screenWidth()): string {
  const { status, rails, rows, paths, findings, steps } = matrix;
  const shown = isShort ? rows.slice(0, rows.filter(({ isClean }) => !isClean).length + maxCleanRows) : rows;
  const omitted = rows.length - shown.length;
  const section = (title: string, texts: readonly string[]): string | false =>
    texts.length > 0 && [title, ...texts.map((text) => wrap(text, 4, width).slice(2))].join("\n");
  return [
    ...railTables(shown, rails, width),
    omitted > 0 && wrap(`Not shown: ${omitted} more that passed. The dashboard lists all nodes.`, 0, width),
    rails.length > 0 && fabricLegend.map((text) => wrap(text, 0, width)).join("\n"),
    section(signed("warning", "Slow paths between good ports"), paths),
    section("Findings", findings),
    section("Next steps", steps),
    wrap(status, 0, width),
  ]
    .filter((part) => part !== false)
    .join("\n\n");
}

/** Rails that do not fit continue in another table. */
function railTables(rows: readonly FabricRow[], rails: readonly number[], width: number): readonly string[] {
  const nameWidth = Math.max(2, ...rows.map(({ node }) => textWidth(node)));
  const indent = nameWidth + 4;
  const widths = rails.map((rail, at) =>
    Math.max(`RAIL ${rail}`.length, ...rows.map(({ cells }) => (cells[at]?.text.length ?? 0) + 2)),
  );
  const split = (columns: readonly number[]): readonly (readonly number[])[] => {
    const needed = columns.reduce((sum, at) => sum + (widths[at] ?? 0) + 2, indent - 2);
    const half = Math.ceil(columns.length / 2);
    return needed <= width || columns.length < 2
      ? [columns]
      : [columns.slice(0, half), columns.slice(half)].flatMap(split);
  };
  return split([...rails.keys()]).map((columns, part) => {
    const line = (cell: (at: number, width: number) => string): string =>
      columns.map((at) => cell(at, widths[at] ?? 0)).join("  ");
    const heading = "NODE".padEnd(indent) + line((at, size) => `RAIL ${rails[at]}`.padEnd(size));
    const lines = rows
      .filter(({ reason }) => reason === "" || part === 0)
      .map(({ node, outcome, cells, reason }) => {
        const values = line((at, size) =>
          cells[at]
            ? signed(outcomeTones[cells[at].outcome], cells[at].text.padEnd(size - 2))
            : "-".padEnd(size),
        );
        const name = signed(outcome === null ? "unknown" : outcomeTones[outcome], pad(node, nameWidth));
        return `${name}  ${reason === "" ? values : wrap(reason, indent, width).trimStart()}`.trimEnd();
      });
    return [tint(heading.trimEnd(), "dim"), ...lines].join("\n");
  });
}
