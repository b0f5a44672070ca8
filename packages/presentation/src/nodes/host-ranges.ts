// core: pure
import { naturalOrder } from "@ringrift/protocol/internal";

/** A Slurm-style host list, such as `gpu-[01-04,07]`. Past `maxRanges`, the remaining nodes are counted. */
export function hostRanges(ids: readonly string[], maxRanges: number = Number.POSITIVE_INFINITY): string {
  const ranges: { form: string; first: string; last: string; count: number }[] = [];
  for (const id of ids.toSorted(naturalOrder)) {
    const [, prefix = id, digits = "", suffix = ""] =
      /^([^.]*?)(\d{1,15})((?:[^\d.]*)(?:\..*)?)$/.exec(id) ?? [];
    const form = digits === "" ? id : `${prefix}[]${suffix}`;
    const open = ranges.at(-1);
    if (open?.form === form && digits === String(Number(open.last) + 1).padStart(open.first.length, "0"))
      Object.assign(open, { last: digits, count: open.count + 1 });
    else ranges.push({ form, first: digits, last: digits, count: 1 });
  }
  const terms = [...Map.groupBy(ranges.slice(0, maxRanges), ({ form }) => form)].map(([form, own]) => {
    const numbers = own.map(({ first, last }) => (first === last ? first : `${first}-${last}`)).join();
    return form.replace("[]", /\D/.test(numbers) ? `[${numbers}]` : numbers);
  });
  const more = ranges.slice(maxRanges).reduce((sum, { count }) => sum + count, 0);
  return terms.join() + (more === 0 ? "" : ` and ${more} more`);
}
