import { hash, randomUUID } from "node:crypto";
import { decodeFrame, type Frame, isRefused, type Reading, type RefusedFrame } from "@ringrift/protocol";
import { decodeLabelSets } from "@ringrift/protocol/internal";

/*
 * Label sets are half of the text that a GPU node reports and most of the objects, and they rarely change.
 * Each list of them is therefore parsed and validated once, and recognized by its hash afterwards.
 */

type LabelSets = readonly Reading["labels"][];

const [listStart, listEnd] = ['"labels":[', '],"sources":'];
/** Shorter lists are cheaper to parse than to look up. */
const shortestList = 256;
/** The label name that marks where a list was removed. Peers cannot guess it. */
const marker = randomUUID();

/** Entries last only as long as a stored reading uses their first label set, so departed nodes leave nothing. */
const byHash = new Map<string, WeakRef<LabelSets>>();
const keptAlive = new WeakMap<object, LabelSets>();
const collected = new FinalizationRegistry<string>((key) => {
  if (byHash.get(key)?.deref() === undefined) byHash.delete(key);
});

/** Returns the same as `decodeFrame`, and is faster for packed reports with known labels. */
export function decodeWithCachedLabels(text: string, maxBytes: number): Frame | RefusedFrame {
  // The size limit applies to the whole text, in which a character takes up to 3 bytes.
  return (text.length * 3 <= maxBytes ? decodeInParts(text, maxBytes) : null) ?? decodeFrame(text, maxBytes);
}

/** Null unless the text is a valid packed report, and every removed list was the `labels` of a check. */
function decodeInParts(text: string, maxBytes: number): Frame | null {
  const { rest, lists } = removeLists(text);
  if (lists.length === 0) return null;
  const frame = decodeFrame(rest, maxBytes);
  if (isRefused(frame) || frame.type !== "packed_report") return null;
  let restored = 0;
  const readings = frame.readings.map((packed) => {
    const labels = lists[restored];
    if (labels === undefined || packed.labels[0]?.[marker] === undefined) return packed;
    restored += 1;
    return { ...packed, labels };
  });
  return restored === lists.length ? { ...frame, readings } : null;
}

function removeLists(text: string): { readonly rest: string; readonly lists: readonly LabelSets[] } {
  const lists: LabelSets[] = [];
  let rest = "";
  let copied = 0;
  for (let at = text.indexOf(listStart); at >= 0; ) {
    const from = at + listStart.length - 1;
    const to = text.indexOf(listEnd, from) + 1;
    if (to === 0) break;
    const list = to - from < shortestList ? null : lookUp(text.slice(from, to));
    if (list !== null) {
      lists.push(list);
      rest += `${text.slice(copied, from)}[{"${marker}":""}]`;
      copied = to;
    }
    at = text.indexOf(listStart, to);
  }
  return { rest: rest + text.slice(copied), lists };
}

function lookUp(text: string): LabelSets | null {
  const key = hash("sha512", text, "base64");
  const known = byHash.get(key)?.deref();
  if (known !== undefined) return known;
  const list = decodeLabelSets(text);
  if (list?.[0] === undefined) return null;
  shareValues(list);
  byHash.set(key, new WeakRef(list));
  keptAlive.set(list[0], list);
  collected.register(list, key);
  return list;
}

/** A GPU's UUID is in dozens of label sets, and JSON.parse makes a copy for each. */
function shareValues(list: readonly Record<string, string>[]): void {
  const values = new Map<string, string>();
  for (const labels of list)
    for (const name in labels) {
      const value = labels[name] as string;
      const known = values.get(value);
      if (known === undefined) values.set(value, value);
      else labels[name] = known;
    }
}
