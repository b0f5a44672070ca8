import { parseJson } from "@ringrift/protocol/internal";
import { z } from "zod";
import { skipsIn } from "./dcgm-skips.ts";

export interface DcgmWarning {
  readonly text: string;
  /** Older releases of version 3 omit these three. */
  readonly id?: number | undefined;
  readonly category?: number | undefined;
  readonly severity?: number | undefined;
}

export interface DcgmResult {
  /** Normalized by `dcgmTestName`. */
  readonly test: string;
  /** A deployment check, which puts no load on the hardware. */
  readonly isSoftware: boolean;
  /** DCGM's GPU IDs; `all` if the result names none; `other` for CPUs, switches and test summaries. */
  readonly scope: readonly number[] | "all" | "other";
  /** In lowercase. */
  readonly status: string;
  readonly warnings: readonly DcgmWarning[];
  /** Measurements and remarks. */
  readonly info: string;
  /** The status is `fail` only because of a problem elsewhere. */
  readonly isCollateral?: boolean;
}

export interface DcgmReport {
  readonly results: readonly DcgmResult[];
  readonly runtimeError: string | null;
  /** By DCGM's GPU ID. */
  readonly serials: ReadonlyMap<number, string>;
}

const id = z.union([z.int(), z.string().regex(/^\d+$/).transform(Number)]);
const ids = z
  .union([z.int(), z.string().regex(/^\d[\d, ]*$/)])
  .transform((list) => (String(list).match(/\d+/g) ?? []).map(Number));
const warning = z.union([
  z.string().transform((text): DcgmWarning => ({ text })),
  z
    .object({
      warning: z.string(),
      warnings: z.string(),
      error_id: id,
      error_category: id,
      error_severity: id,
    })
    .partial()
    .transform(
      (entry): DcgmWarning => ({
        text: entry.warning ?? entry.warnings ?? "",
        id: entry.error_id,
        category: entry.error_category,
        severity: entry.error_severity,
      }),
    ),
]);
const result = z.object({
  status: z.string().toLowerCase(),
  warnings: z
    .union([z.array(warning), warning])
    .nullish()
    .transform((given) => [given ?? []].flat()),
  info: z.union([z.string(), z.array(z.string()).transform((lines) => lines.join("\n"))]).catch(""),
  gpu_ids: ids.optional(),
  gpu_id: ids.optional(),
  entity_group: z.string().default("GPU"),
  entity_id: ids.optional(),
});
/** DCGM leaves null gaps in arrays that it fills by index. */
const sparse = <T>(item: z.ZodType<T>) =>
  z
    .array(item.nullable())
    .max(256)
    .nullish()
    .transform((items) => (items ?? []).filter((each): each is T => each !== null));
const test = z.object({ name: z.string(), results: sparse(result), test_summary: result.optional() });
const root = z.object({
  runtime_error: z.string().optional(),
  test_categories: sparse(z.object({ category: z.string(), tests: sparse(test) })),
});
const document = z.object({
  "DCGM GPU Diagnostic": root.optional(),
  "DCGM Diagnostic": root.optional(),
  entity_groups: sparse(
    z.object({
      entity_group: z.string(),
      entities: sparse(z.object({ entity_id: id, serial_num: z.string().default("") })),
    }),
  ),
});

/** Parses `dcgmi diag -j` of DCGM 3 and 4. Null if the output contains no complete report. */
export function parseDcgmReport(output: string): DcgmReport | null {
  const { data } = document.safeParse(embeddedJson(output));
  const report = data?.["DCGM Diagnostic"] ?? data?.["DCGM GPU Diagnostic"];
  if (data === undefined || report === undefined) return null;
  const gpus = data.entity_groups
    .filter((group) => group.entity_group === "GPU")
    .flatMap(({ entities }) => entities);
  return {
    results: report.test_categories.flatMap(({ category, tests }) =>
      tests.flatMap((each) => resultsOf(each, category === "Deployment")),
    ),
    runtimeError: report.runtime_error ?? null,
    serials: new Map(gpus.map((gpu) => [gpu.entity_id, gpu.serial_num])),
  };
}

/** One spelling for both versions: "GPU Memory" is `memory`, and "Targeted Power" is `targeted_power`. */
export function dcgmTestName(name: string): string {
  return name
    .toLowerCase()
    .replace(/\W+/g, "_")
    .replace(/^gpu_|_test$/g, "");
}

function resultsOf(
  { name, results, test_summary: printed }: z.infer<typeof test>,
  isSoftware: boolean,
): DcgmResult[] {
  const common = { test: dcgmTestName(name), isSoftware };
  const withSkips = (entry: z.infer<typeof result>): typeof entry => {
    const skips = isSoftware || entry.status === "fail" || entry.status === "skip" ? [] : skipsIn(entry.info);
    const warnings = [...entry.warnings, ...skips.map((text) => ({ text }))];
    return skips.length === 0 ? entry : { ...entry, status: "skip", warnings };
  };
  const summary = printed && withSkips(printed);
  const own = results.map(withSkips).map(
    ({ status, warnings, info, ...entity }): DcgmResult => ({
      ...common,
      status,
      warnings,
      info,
      scope:
        entity.entity_group === "GPU"
          ? (entity.entity_id ?? entity.gpu_id ?? entity.gpu_ids ?? "all")
          : "other",
    }),
  );
  if (own.length === 0 && !isSoftware && summary?.status !== "fail")
    return [{ ...common, scope: "other", status: "not run", warnings: summary?.warnings ?? [], info: "" }];
  if (summary === undefined) return own;
  const known = new Set(own.flatMap(({ warnings }) => warnings.map(({ text }) => text)));
  const warnings = summary.warnings.filter(({ text }) => !known.has(text));
  const isRepetition = warnings.length === 0 && own.some(({ status }) => status === summary.status);
  return isRepetition
    ? own
    : [...own, { ...common, scope: "other", status: summary.status, warnings, info: "" }];
}

function embeddedJson(output: string): unknown {
  return parseJson(output.slice(output.search(/\{\s*"/), output.lastIndexOf("}") + 1)) ?? null;
}
