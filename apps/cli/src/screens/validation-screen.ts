import { bandwidthText, gpuSpeedText, outcomeLabels } from "@ringrift/presentation/internal";
import { durationText, type ValidationOutcome, type ValidationResult } from "@ringrift/protocol/internal";
import { columnTable, signed, table, wrap } from "./table.ts";

export const outcomeTones = { passed: "ok", failed: "critical", could_not_test: "warning" } as const;

/** The outcome, each test, each GPU and the next steps. */
export function validationScreen(result: ValidationResult): string {
  const { tests, gpus, bandwidth, notes = [] } = result;
  const steps = [...new Set([result, ...tests].flatMap(({ nextStep }) => nextStep ?? []))];
  const testRows = tests.map(({ name, outcome, seconds, summary, notes }) => [
    name,
    outcomeWord(outcome),
    durationText(seconds),
    [summary, ...notes.map((note) => `Note: ${note}`)].join("\n"),
  ]);
  return [
    wrap(`${outcomeWord(result.outcome)}: ${result.summary}`, 0),
    tests.length > 0 && table(["TEST", "RESULT", "TIME", "DETAILS"], testRows),
    gpus.length > 0 && gpuTable(gpus),
    bandwidth !== undefined && wrap(`Bus bandwidth: ${bandwidthText(bandwidth)}`, 0),
    notes.length > 0 && notes.map((note) => wrap(`Note: ${note}`, 0)).join("\n"),
    steps.length > 0 && ["Next steps", ...steps.map((step) => wrap(step, 2))].join("\n"),
  ]
    .filter((section) => section !== false)
    .join("\n\n");
}

function gpuTable(gpus: ValidationResult["gpus"]): string {
  return columnTable(
    [
      { heading: "GPU", cell: ({ index }) => String(index ?? "-") },
      { heading: "RESULT", cell: ({ outcome }) => outcomeWord(outcome) },
      ...(gpus.some(gpuSpeedText) ? [{ heading: "SPEED", cell: gpuSpeedText }] : []),
      { heading: "SERIAL", cell: ({ serial }) => serial ?? "" },
      { heading: "UUID", cell: ({ uuid }) => uuid ?? "", spare: 1 },
      {
        heading: gpus.some(({ summary }) => summary !== "") ? "DETAILS" : "",
        cell: ({ summary }) => summary,
      },
    ],
    gpus,
  );
}

function outcomeWord(outcome: ValidationOutcome): string {
  return signed(outcomeTones[outcome], outcomeLabels[outcome]);
}
