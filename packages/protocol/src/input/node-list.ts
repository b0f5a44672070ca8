// core: pure
import { RingRiftError } from "../health/errors.ts";

const maxNameLength = 253;
/** An invalid part can cost as much to expand as a whole list. */
const maxErrors = 10;

/**
 * Expands a Slurm-style host list, separated by commas or whitespace. Duplicates are removed and `*` is kept.
 *
 * @param onInvalid Receives the errors instead, and the invalid parts are skipped. For filters, in which they only cause a warning.
 * @throws RingRiftError `NODE_LIST_INVALID` if the list is empty, malformed or has more than `maxNames` names.
 *
 * @example
 * expandNodeList("gpu-[01-04,07] r[1-2]n[1-8],login");
 */
export function expandNodeList(
  list: string,
  onInvalid: (error: unknown) => void = rethrow,
  maxNames: number = 100_000,
): readonly string[] {
  const terms = list.match(/(?:\[[^[\]]*\]|[^,\s])+/g) ?? [];
  if (terms.length === 0) onInvalid(invalid(list, "no nodes specified"));
  const names: string[] = [];
  let errors = 0;
  for (const term of terms)
    try {
      for (const name of expandTerm(term, maxNames - names.length, maxNames)) names.push(name);
    } catch (error) {
      onInvalid(error);
      errors += 1;
      if (errors === maxErrors) break;
    }
  return [...new Set(names)];
}

function rethrow(error: unknown): never {
  throw error;
}

function expandTerm(term: string, room: number, maxNames: number): readonly string[] {
  // An unnamed server is identified by its address, which may be IPv6.
  if (/^\[[\da-f]*:[\da-f:.]+\]:\d+$/i.test(term)) return [term];
  let names = [""];
  // Parts without a choice are joined first. Otherwise each of them would copy every name.
  let shared = "";
  let length = 0;
  for (const [index, part] of term.split(/\[([^[\]]*)\]/).entries()) {
    if (/[[\]]/.test(part)) throw invalid(term, "unbalanced brackets");
    const endings = index % 2 === 0 ? [part] : expandRanges(part, term, room / names.length);
    if (endings === null)
      throw invalid(term, `expands to more than ${maxNames.toLocaleString("en-US")} nodes`);
    length += endings.reduce((longest, ending) => Math.max(longest, ending.length), 0);
    if (length > maxNameLength) throw invalid(term, "node name is too long");
    if (endings.length > 1) names = names.flatMap((name) => endings.map((ending) => name + shared + ending));
    shared = endings.length > 1 ? "" : shared + endings[0];
  }
  return names.map((name) => name + shared);
}

/** `08-10,12` is 08, 09, 10 and 12. Null if there are more than `room`. */
function expandRanges(ranges: string, term: string, room: number): readonly string[] | null {
  const numbers: string[] = [];
  for (const range of ranges.split(",")) {
    const [, first, last = first] = /^(\d{1,15})(?:\s*-\s*(\d{1,15}))?$/.exec(range.trim()) ?? [];
    const count = Number(last) - Number(first) + 1;
    if (first === undefined || count < 1)
      throw invalid(term, "expected ascending numeric ranges, such as gpu-[01-04,07]");
    if (numbers.length + count > room) return null;
    for (let step = 0; step < count; step += 1)
      numbers.push(String(Number(first) + step).padStart(first.length, "0"));
  }
  return numbers;
}

function invalid(text: string, reason: string): RingRiftError {
  return new RingRiftError(`Invalid node list ${JSON.stringify(text.slice(0, 100))}: ${reason}.`, {
    code: "NODE_LIST_INVALID",
  });
}
