// core: pure
import { type MetricFamily, type MetricSample, type MetricType, unitOf } from "./metric-family.ts";

export type ExpositionFormat = "text" | "openmetrics";

const contentTypes: Readonly<Record<ExpositionFormat, string>> = {
  text: "text/plain; version=0.0.4; charset=utf-8",
  openmetrics: "application/openmetrics-text; version=1.0.0; charset=utf-8",
};

/** The Content-Type of a format. */
export function contentTypeOf(format: ExpositionFormat): string {
  return contentTypes[format];
}

/**
 * Writes families as Prometheus text 0.0.4 or OpenMetrics 1.0, part by part. Parts may be empty: between any two the caller
 * may do something else. Families of one name are merged, a second
 * series with the same labels is left out, and the order does not depend on that of the input (histograms and summaries
 * keep theirs, since their buckets ascend, and so does `text`). Families without samples or with a name that is none are
 * left out.
 */
export function* expositionParts(
  families: readonly MetricFamily[],
  format: ExpositionFormat,
): Generator<string, void> {
  const headed = new Set<string>();
  for (const family of mergeByName(format === "text" ? families : withAllowedTypes(families))) {
    // In OpenMetrics a gauge `x` and a counter `x_total` would be one family of two types.
    const headName = format === "openmetrics" ? openMetricsName(family.name, family.type) : family.name;
    if (headed.has(headName) || family.samples.length + family.texts.length === 0) continue;
    const seen = new Set<string>();
    const lines = family.samples.length === 0 ? [] : yield* sampleLines(family, seen);
    const texts = seen.size === 0 ? family.texts : family.texts.map((text) => withoutSeries(text, seen));
    if (lines.length === 0 && texts.every((text) => text === "")) continue;
    headed.add(headName);
    yield header(family, format) + lines.join("") + (texts[0] ?? "");
    for (let index = 1; index < texts.length; index += 1) yield texts[index] ?? "";
  }
  if (format === "openmetrics") yield "# EOF\n";
}

/** The whole page as one text. */
export function writeExposition(families: readonly MetricFamily[], format: ExpositionFormat): string {
  return [...expositionParts(families, format)].join("");
}

/** The family with its samples as text, for one that is scraped more often than it changes. */
export function withSamplesAsText(family: MetricFamily): MetricFamily {
  const page = writeExposition([family], "text");
  return { ...family, samples: [], texts: [page.replace(/^#.*\n#.*\n/, "")] };
}

const samplesPerPart = 1000;
const metricName = /^[a-zA-Z_:][a-zA-Z0-9_:]*$/;
const plainLabelName = /^(?!__)[a-zA-Z_][a-zA-Z0-9_]*$/;
const plainLabelValue = /^[\w .:/+-]*$/;

interface Merged {
  readonly name: string;
  readonly type: MetricType;
  readonly help: string;
  readonly unit: string | undefined;
  readonly samples: (readonly MetricSample[])[];
  readonly texts: string[];
}

/** In OpenMetrics a counter ends in `_total`, and takes the name without it too. */
function withAllowedTypes(families: readonly MetricFamily[]): readonly MetricFamily[] {
  const kept = new Set(families.flatMap(({ name, keepsName }) => (keepsName === true ? name : [])));
  return families.map((family) => {
    const { name, type, keepsName } = family;
    const isForbidden = keepsName === true && type === "counter" && kept.has(name.replace(/_total$/, ""));
    return isForbidden ? { ...family, type: "unknown" } : family;
  });
}

function mergeByName(families: readonly MetricFamily[]): Merged[] {
  const byName = new Map<string, Merged>();
  for (const family of families) {
    const name = fullName(family);
    if (!metricName.test(name)) continue;
    let merged = byName.get(name);
    if (merged === undefined) {
      const { type, help, unit } = family;
      merged = { name, type, help, unit, samples: [], texts: [] };
      byName.set(name, merged);
    } else if (merged.type !== family.type) continue;
    if (family.samples.length > 0) merged.samples.push(family.samples);
    if (family.texts !== undefined) for (const text of family.texts) merged.texts.push(text);
  }
  return [...byName.keys()].sort().map((name) => byName.get(name) as Merged);
}

function withoutSeries(text: string, unwanted: ReadonlySet<string>): string {
  return text.replace(/([^\n]*) [^\n]*\n/g, (line, series: string) => (unwanted.has(series) ? "" : line));
}

/** Counters and info metrics carry their suffix on every line in both formats. */
function fullName({ name, type, keepsName }: MetricFamily): string {
  if (keepsName === true) return name;
  if (type === "counter" && !name.endsWith("_total")) return `${name}_total`;
  if (type === "info" && !name.endsWith("_info")) return `${name}_info`;
  return name;
}

function header({ name, type, help, unit: declaredUnit }: Merged, format: ExpositionFormat): string {
  const trimmed = help.toWellFormed().trim();
  const text = escapeBackslashes(trimmed === "" ? name : trimmed);
  if (format === "text") {
    return `# HELP ${name} ${text}\n# TYPE ${name} ${textType(type)}\n`;
  }
  const bare = openMetricsName(name, type);
  const unit = declaredUnit ?? unitOf(name);
  const unitLine = unit !== undefined && bare.endsWith(`_${unit}`) ? `# UNIT ${bare} ${unit}\n` : "";
  return `# HELP ${bare} ${text.replaceAll('"', '\\"')}\n# TYPE ${bare} ${type}\n${unitLine}`;
}

function textType(type: MetricType): string {
  if (type === "info") return "gauge";
  return type === "unknown" ? "untyped" : type;
}

function openMetricsName(name: string, type: MetricType): string {
  if (type === "counter") return name.slice(0, -"_total".length);
  return type === "info" ? name.slice(0, -"_info".length) : name;
}

// These two are most of what an agent does when it is scraped. It runs without optimizing compilers, where each step of an
// iterator is an object: hence loops over indexes.
function* sampleLines({ name, type, samples: lists }: Merged, seen: Set<string>): Generator<"", string[]> {
  const samples = lists.length === 1 ? (lists[0] ?? []) : lists.flat();
  const lines: string[] = [];
  let inOrder = true;
  for (let index = 0; index < samples.length; index += 1) {
    if (index % samplesPerPart === samplesPerPart - 1) yield "";
    const sample = samples[index];
    // A counter below zero or of no number makes a scraper refuse the whole page.
    if (sample === undefined || (type === "counter" && !(sample.value >= 0))) continue;
    const series = `${name}${sample.suffix ?? ""}${labelText(sample.labels)}`;
    if (seen.has(series)) continue;
    seen.add(series);
    const line = `${series} ${numberText(sample.value)}\n`;
    inOrder = inOrder && (lines.length === 0 || (lines.at(-1) ?? "") <= line);
    lines.push(line);
  }
  return inOrder || type === "histogram" || type === "summary" ? lines : lines.sort();
}

/** The labels as they stand behind a metric's name; empty without any. */
export function labelText(labels: Readonly<Record<string, string>>): string {
  const names = Object.keys(labels);
  if (names.length === 0) return "";
  sortNames(names);
  let text = "";
  let used: Set<string> | null = null;
  for (let index = 0; index < names.length; index += 1) {
    const name = names[index] ?? "";
    const value = labels[name];
    // An empty label is the same as none.
    if (value === undefined || value === "") continue;
    const valid = labelName(name);
    if (valid !== name) {
      used ??= new Set(names);
      if (used.has(valid)) continue;
      used.add(valid);
    }
    text += `${text === "" ? "{" : ","}${valid}="${escapeLabel(value)}"`;
  }
  return text === "" ? "" : `${text}}`;
}

/** An insertion sort, because `Array.prototype.sort` allocates a kilobyte even for two items. */
function sortNames(names: string[]): void {
  for (let index = 1; index < names.length; index += 1) {
    const name = names[index] as string;
    let at = index;
    for (; at > 0 && (names[at - 1] as string) > name; at -= 1) names[at] = names[at - 1] as string;
    names[at] = name;
  }
}

/** A label name that the formats accept; a leading double underscore is theirs. */
function labelName(name: string): string {
  if (plainLabelName.test(name)) return name;
  const cleaned = name.replace(/[^a-zA-Z0-9_]/g, "_").replace(/^_+/, "_");
  return /^[a-zA-Z_]/.test(cleaned) ? cleaned : `_${cleaned}`;
}

function escapeLabel(value: string): string {
  if (plainLabelValue.test(value)) return value;
  return escapeBackslashes(value.toWellFormed()).replaceAll('"', '\\"');
}

function escapeBackslashes(text: string): string {
  if (!/[\\\n]/.test(text)) return text;
  return text.replaceAll("\\", "\\\\").replaceAll("\n", "\\n");
}

function numberText(value: number): string {
  if (Number.isNaN(value)) return "NaN";
  if (value === Infinity) return "+Inf";
  return value === -Infinity ? "-Inf" : String(value);
}
