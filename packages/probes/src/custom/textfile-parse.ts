// core: pure

/** One series of a file, as it is written there. */
interface TextSample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

export interface TextFamily {
  readonly name: string;
  readonly type: "counter" | "gauge" | "unknown";
  readonly help: string;
  readonly samples: readonly TextSample[];
}

export type TextfileReading =
  | { readonly ok: true; readonly families: readonly TextFamily[] }
  | { readonly ok: false; readonly line: number; readonly problem: string };

const noHelp = "Metric read from a text file on this host.";
const maxSamples = 2000;
const maxLabels = 20;
const maxLabelLength = 200;

const sampleLine = /^([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\{(.*)\})?\s+(\S+)(?:\s+(\S+))?$/;
const labelPair = /^\s*([a-zA-Z_][a-zA-Z0-9_]*)="((?:[^"\\]|\\.)*)"\s*(,|$)/;
const decimal = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?$/;

/** Names that are this program's own: a file may not speak in its place. */
const reserved = /^(?:ringrift|process|nodejs)_/;

/**
 * Reads Prometheus text 0.0.4. A file is taken whole or not at all: half of one would be a wrong answer. Histograms and
 * summaries are refused, as are time stamps: a scraper would take an old value for a new one.
 */
export function parseTextfile(text: string): TextfileReading {
  const heads = new Map<string, { type?: TextFamily["type"]; help?: string }>();
  const samples = new Map<string, TextSample[]>();
  let count = 0;
  for (const [index, raw] of text.split(/\r\n?|\n/).entries()) {
    const line = raw.trim();
    if (line === "") continue;
    if (line.startsWith("#")) {
      const problem = readComment(line, heads);
      if (problem !== null) return { ok: false, line: index + 1, problem };
      continue;
    }
    const sample = readSample(line);
    if (typeof sample === "string") return { ok: false, line: index + 1, problem: sample };
    count += 1;
    if (count > maxSamples)
      return { ok: false, line: index + 1, problem: `exceeds the limit of ${maxSamples} samples` };
    const list = samples.get(sample.name);
    if (list === undefined) samples.set(sample.name, [sample]);
    else list.push(sample);
  }
  const families = [...samples].map(([name, list]) => {
    const { type = "unknown", help = noHelp } = heads.get(name) ?? {};
    return { name, type, help, samples: list };
  });
  return { ok: true, families };
}

/** The families of all files, one for each name. It has the type that the files give it, where they agree and its values allow that. */
export function joinFamilies(families: readonly TextFamily[]): readonly TextFamily[] {
  return [...Map.groupBy(families, ({ name }) => name)].map(([name, all]) => {
    const samples = all.flatMap((family) => family.samples);
    const [said = "unknown", other] = new Set(
      all.map(({ type }) => type).filter((type) => type !== "unknown"),
    );
    const isWrong = other !== undefined || (said === "counter" && samples.some(({ value }) => !(value >= 0)));
    const help = all.find((family) => family.help !== noHelp)?.help ?? noHelp;
    return { name, type: isWrong ? "unknown" : said, help, samples };
  });
}

/** @returns what is wrong with the line; null when nothing is. */
function readComment(
  line: string,
  heads: Map<string, { type?: TextFamily["type"]; help?: string }>,
): string | null {
  const [, kind, name = "", rest = ""] = /^#\s*(HELP|TYPE)\s+(\S+)\s*(.*)$/.exec(line) ?? [];
  if (kind === "HELP") heads.set(name, { ...heads.get(name), help: rest });
  if (kind !== "TYPE") return null;
  const type = typeOf(rest);
  if (type === null) return `has unsupported type ${rest.slice(0, 40)}`;
  heads.set(name, { ...heads.get(name), type });
  return null;
}

/** @returns the sample, or what is wrong with the line. */
function readSample(line: string): TextSample | string {
  const [, name, labelText, valueText = "", timestamp] = sampleLine.exec(line) ?? [];
  if (name === undefined) return "is not a valid sample";
  if (reserved.test(name)) return `uses the reserved metric name ${name}`;
  if (timestamp !== undefined) return "has a timestamp, which is not supported";
  const value = parseValue(valueText);
  if (value === null) return "has no numeric value";
  const labels = parseLabels(labelText ?? "");
  return labels === null ? "has invalid or too many labels" : { name, labels, value };
}

function typeOf(text: string): TextFamily["type"] | null {
  if (text === "counter" || text === "gauge") return text;
  return text === "untyped" ? "unknown" : null;
}

function parseValue(text: string): number | null {
  if (/^[+-]?Inf$/i.test(text)) return text.startsWith("-") ? -Infinity : Infinity;
  if (text === "NaN") return Number.NaN;
  return decimal.test(text) ? Number(text) : null;
}

function parseLabels(text: string): Record<string, string> | null {
  const labels: Record<string, string> = {};
  let rest = text;
  let count = 0;
  while (rest.trim() !== "") {
    const [whole, name, value = ""] = labelPair.exec(rest) ?? [];
    count += 1;
    if (whole === undefined || name === undefined || Object.hasOwn(labels, name) || count > maxLabels)
      return null;
    if (value.length > maxLabelLength) return null;
    labels[name] = value.replace(/\\(.)/g, (_, letter: string) => (letter === "n" ? "\n" : letter));
    rest = rest.slice(whole.length);
  }
  return labels;
}
