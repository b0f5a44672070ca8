// core: pure

const gpuNames = /\bGPU (?:\d+|[\da-f]{4,8}:[\da-f:.]+)(?![\w:])(?: \([\da-f:.]+\))?|\b\d+ of \d+ GPUs\b/g;
/** With its unit. No number of a name such as eth0, and not that of an Xid, which says what happened. */
const amounts = /(?<![\w:./-])(?<!Xid )\d+(?:\.\d+)?(?: ?(?:[KMGT]iB|°C|%|s|min|h|days))?(?![\w:/-])/g;

const unitSizes: Readonly<Record<string, number>> = {
  KiB: 2 ** 10,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
  TiB: 2 ** 40,
  min: 60,
  h: 3600,
  days: 86_400,
};

/** What one node is said to do, as several do it. */
const plurals: Readonly<Record<string, string>> = {
  does: "do",
  is: "are",
  has: "have",
  was: "were",
  answers: "answer",
  its: "their",
};

/** The same text for summaries that differ only in a number or in the name of a GPU. */
export function summaryPattern(summary: string): string {
  return summary
    .replace(gpuNames, "GPU")
    .replace(/\bGPU (\w+)/g, (_, verb: string) => `GPU ${plurals[verb] ?? verb.replace(/s$/, "")}`)
    .replace(amounts, "#");
}

/**
 * One sentence that is true for several nodes, of summaries with the same pattern.
 *
 * @example
 * commonSummary(["GPU 5 is at 91 °C", "GPU 2 is at 88 °C"]); // "A GPU is at 88 to 91 °C"
 */
export function commonSummary(summaries: readonly string[]): string {
  const [first = ""] = summaries;
  if (summaries.every((summary) => summary === first)) return ofSeveral(first);
  const names = new Set(summaries.flatMap((summary) => summary.match(gpuNames) ?? []));
  const isPlural = (summary: string): boolean => /\d GPUs\b/.test(summary);
  const model = summaries.find(isPlural) ?? first;
  const name = isPlural(model) ? "GPUs" : "a GPU";
  const withoutNames = (summary: string): string =>
    names.size < 2 ? summary : summary.replace(gpuNames, name).replace(/^a GPU/, "A GPU");
  const found = summaries.map((summary) => withoutNames(summary).match(amounts) ?? []);
  let place = -1;
  return ofSeveral(
    withoutNames(model).replace(amounts, () => {
      place += 1;
      return rangeOf(found.flatMap((all) => all[place] ?? []));
    }),
  );
}

function ofSeveral(summary: string): string {
  return summary.replace(/^[a-z]+/, (word) => plurals[word] ?? word);
}

/** "88 to 91 °C", "900 MiB to 1.2 GiB". */
function rangeOf(found: readonly string[]): string {
  const sorted = found.map(sizeOf).sort((a, b) => a.size - b.size);
  const [least, most] = [sorted[0], sorted.at(-1)];
  if (least === undefined || most === undefined) return "";
  if (least.size === most.size) return least.text;
  return `${least.unit === most.unit ? least.number : least.text} to ${most.text}`;
}

function sizeOf(text: string): { text: string; number: string; unit: string; size: number } {
  const [number = ""] = /^[\d.]+/.exec(text) ?? [];
  const unit = text.slice(number.length).trim();
  return { text, number, unit, size: Number(number) * (unitSizes[unit] ?? 1) };
}
