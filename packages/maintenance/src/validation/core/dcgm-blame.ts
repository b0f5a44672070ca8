// core: pure
import type { DcgmReport, DcgmResult, DcgmWarning } from "./dcgm-report.ts";

/**
 * DCGM can mark a test as failed on every GPU, and name the cause in a message only.
 * This moves each message to the GPU that it names, and marks the failures that are left without a cause.
 */
export function assignBlame(report: DcgmReport): DcgmReport {
  const byTest = Map.groupBy(report.results, ({ test }) => test);
  return { ...report, results: [...byTest.values()].flatMap(assignWithinTest) };
}

function assignWithinTest(results: readonly DcgmResult[]): readonly DcgmResult[] {
  const split = results.flatMap((result) =>
    typeof result.scope === "string"
      ? result
      : result.scope.map((id, _, { length }) => ({
          ...result,
          scope: [id],
          info: length > 1 ? "" : result.info,
        })),
  );
  const hasCause = split.some(({ status, warnings }) => status === "fail" && warnings.length > 0);
  const isBlanket = hasCause && !split.some(({ status }) => status === "pass");
  return split.flatMap((result): DcgmResult[] => {
    if (result.status !== "fail") return [result];
    const foreign = result.warnings.filter((warning) => namesOtherGpus(warning, result));
    const moved = foreign.map((warning) => ({
      ...result,
      scope: gpusIn(warning),
      warnings: [warning],
      info: "",
    }));
    const warnings = result.warnings.filter((warning) => !foreign.includes(warning));
    const isCollateral =
      warnings.length === 0 && ((isBlanket && result.scope !== "other") || moved.length > 0);
    return [...moved, isCollateral ? { ...result, isCollateral } : { ...result, warnings }];
  });
}

function namesOtherGpus(warning: DcgmWarning, { scope }: DcgmResult): boolean {
  const named = gpusIn(warning);
  return named.length > 0 && (typeof scope === "string" || !scope.some((id) => named.includes(id)));
}

function gpusIn({ text }: DcgmWarning): readonly number[] {
  return [...text.matchAll(/(?<!cuda )\bGPU[: ]{1,2}(\d{1,2})\b(?![.:]\d)/gi)].map(([, id]) => Number(id));
}
