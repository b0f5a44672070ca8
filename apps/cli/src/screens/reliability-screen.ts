import {
  openOutagesText,
  periodText,
  reliabilityFigures,
  reliabilityHints,
  reliabilityTable,
  reliabilityTimeTable,
  type TextTable,
  tooLittleData,
} from "@ringrift/presentation/internal";
import type { Reliability, ReliabilityGrouping } from "@ringrift/protocol/internal";
import { numberTable } from "./number-table.ts";
import { tint, wrap } from "./table.ts";

/** The screen of `ringrift usage --reliability`. */
export function reliabilityScreen(report: Reliability, by: ReliabilityGrouping): string {
  const { current, previous } = report;
  if (current === null) return report.notes.map(({ text }) => wrap(text, 0)).join("\n");
  const sections = [
    [
      wrap(`Reliability, ${periodText(current.from, current.to)}`, 0),
      hint(`Previous period: ${previous === null ? "no records" : periodText(previous.from, previous.to)}`),
    ],
    reliabilityFigures(current, previous).flatMap((figure) => [
      wrap(`${figure.name}: ${figure.value ?? tooLittleData} (${figure.sample})`, 0),
      ...(previous === null ? [] : [wrap(`Previous: ${figure.previous}`, 2)]),
      hint(figure.definition, 2),
    ]),
    [openOutagesText(report) ?? []].flat().map((text) => wrap(text, 0)),
    tableLines(reliabilityTimeTable(current)),
    tableLines(reliabilityTable(by, report.by[by])),
    Object.values(reliabilityHints).map((text) => hint(text)),
    report.notes.map(({ text }) => tint(wrap(`Note: ${text}`, 0), "warn")),
  ];
  return sections.flatMap((lines) => (lines.length === 0 ? [] : lines.join("\n"))).join("\n\n");
}

function hint(text: string, indent: number = 0): string {
  return tint(wrap(text, indent), "dim");
}

function tableLines({ heading, rows, remarks }: TextTable): string[] {
  const titles = heading.map((title) => title.toUpperCase());
  return [...(rows.length === 0 ? [] : [numberTable(titles, rows)]), ...remarks.map((text) => hint(text))];
}
