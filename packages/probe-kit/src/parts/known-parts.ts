// core: pure

/** A part of the host as a check sees it now. */
export interface Part {
  /** What names it for ever, such as a serial number. */
  readonly id: string;
  /** Where it sits: another part there replaces it. */
  readonly place: string;
  /** For people. */
  readonly name: string;
  /** The maker's number, where it is not the `id`. */
  readonly serial?: string | undefined;
  /** Working parts of one model are alike; empty where there is nothing to compare. */
  readonly model: string;
  /** Its performance: a rate, bytes, or just 1. 0 is a part that does not work; null is unknown. */
  readonly size: number | null;
  /** @internal */
  readonly use?: DriveUse | undefined;
}

/** What depends on a drive. It is saved, because sysfs no longer shows it once the drive is gone. */
interface DriveUse {
  /** Kernel names. */
  readonly devices: readonly string[];
  readonly mounts: readonly string[];
  /** Mount points in the baseline that were unmounted while the drive still worked. */
  readonly unmounted: readonly string[];
  /** The address of its PCIe port. */
  readonly port?: string | undefined;
}

/** A part at its best. `accepted`: an operator said that it is right as it is. */
export interface KnownPart extends Part {
  readonly size: number;
  readonly accepted: boolean;
}

/** A part that is not what it should be. */
export interface ShortPart {
  readonly part: Part;
  /** What it was, or what most others of its model are. */
  readonly wanted: number;
  readonly by: "before" | "others";
  /** Null where the part is missing. */
  readonly now: number | null;
}

const maxParts = 2048;
/** Fewer parts of one model do not show what is usual: a second port often has no cable. */
export const minAlike = 4;
/** Sizes that differ less are the same: a kernel update takes a little memory. */
const sameRatio = 0.98;

/**
 * Compares the parts that are seen with those that are known, and with one another. A part is short
 * when it is missing, or does less than before or than most others of its model. It stays known,
 * and short, until it is whole again, replaced or accepted.
 */
export function compareParts(
  known: readonly KnownPart[],
  seen: readonly Part[],
): { readonly known: readonly KnownPart[]; readonly short: readonly ShortPart[] } {
  const { matches, added } = matchParts(known, seen);
  // A part that never worked and is no longer there is not missing.
  const kept = known.filter((before) => before.size > 0 || matches.has(before));
  const learned = added.flatMap(({ size, ...part }) =>
    size === null || size === 0 ? [] : [{ ...part, size, accepted: false }],
  );
  const next = [...kept.map((before) => atItsBest(before, matches.get(before))), ...learned].slice(
    0,
    maxParts,
  );
  const isSame = next.length === known.length && next.every((part, index) => part === known[index]);
  const short = new Map(
    kept
      .map((before) => shorterThanBefore(before, matches.get(before)))
      .filter((found) => found !== null)
      .map((found) => [found.part.id, found]),
  );
  const accepted = new Set(next.filter((part) => part.accepted).map(({ id }) => id));
  for (const odd of shorterThanOthers(seen)) {
    const own = short.get(odd.part.id);
    // That a part has stopped working says more than that its like work.
    if (!accepted.has(odd.part.id) && own?.now !== 0 && (own?.wanted ?? 0) < odd.wanted)
      short.set(odd.part.id, odd);
  }
  return { known: isSame ? known : next, short: [...short.values()] };
}

/** The known parts with the new ones in place of those that they replace. So a new part cannot stand in for a further one, too. */
export function replaceParts(
  known: readonly KnownPart[],
  seen: readonly Part[],
  isReplaced: (part: KnownPart) => boolean,
): readonly KnownPart[] {
  const kept = known.filter((part) => !isReplaced(part));
  const added = seen.filter(({ id }) => !kept.some((part) => part.id === id));
  return [...kept, ...compareParts([], added).known];
}

function isWhole(before: KnownPart, now: Part): boolean {
  return now.size !== null && now.size >= before.size * sameRatio;
}

function shorterThanBefore(before: KnownPart, now: Part | undefined): ShortPart | null {
  if (now === undefined) return { part: before, wanted: before.size, by: "before", now: null };
  if (now.size === null || isWhole(before, now)) return null;
  return { part: now, wanted: before.size, by: "before", now: now.size };
}

/** What is seen now is right, also what does not work. What could not be read stays as it was. */
export function acceptParts(known: readonly KnownPart[], seen: readonly Part[]): readonly KnownPart[] {
  const before = new Map(known.map((part) => [part.id, part]));
  return seen.slice(0, maxParts).flatMap((part) => {
    if (part.size !== null) return [{ ...part, size: part.size, accepted: true }];
    return before.get(part.id) ?? [];
  });
}

/**
 * Finds each known part again: by its name, then by its place, then as an added part of its model.
 */
function matchParts(
  known: readonly KnownPart[],
  seen: readonly Part[],
): { readonly matches: ReadonlyMap<KnownPart, Part>; readonly added: readonly Part[] } {
  const matches = new Map<KnownPart, Part>();
  const left = new Set(seen);
  for (const field of ["id", "place"] as const) {
    const byField = new Map([...left].map((part) => [part[field], part]));
    for (const before of known) {
      const now = matches.has(before) ? undefined : byField.get(before[field]);
      if (now === undefined || !left.delete(now)) continue;
      matches.set(before, now);
    }
  }
  const added = [...left].filter(({ size }) => size !== null && size > 0);
  // In a host that was moved or rebuilt, every part is another one. Only a part that does less than
  // before is short.
  for (const before of known) {
    if (matches.has(before) || before.size === 0) continue;
    const index = added.findIndex(
      ({ size, model }) => model === before.model && (size ?? 0) >= before.size * sameRatio,
    );
    const [now] = index < 0 ? [] : added.splice(index, 1);
    if (now !== undefined) matches.set(before, now);
  }
  return { matches, added };
}

/** The same object where nothing changed. One that is short stays as it was. */
function atItsBest(before: KnownPart, now: Part | undefined): KnownPart {
  if (now === undefined || !isWhole(before, now)) return before;
  const size = Math.max(before.size, now.size ?? 0);
  const fields = ["id", "place", "name", "serial", "model"] as const;
  const isSameUse = JSON.stringify(before.use) === JSON.stringify(now.use);
  if (size === before.size && isSameUse && fields.every((field) => before[field] === now[field]))
    return before;
  return { ...now, size, accepted: before.accepted && size === before.size };
}

function shorterThanOthers(seen: readonly Part[]): ShortPart[] {
  const byModel = new Map<string, (Part & { readonly size: number })[]>();
  for (const { size, ...part } of seen) {
    if (size === null || part.model === "") continue;
    const alike = byModel.get(part.model) ?? [];
    alike.push({ ...part, size });
    byModel.set(part.model, alike);
  }
  return [...byModel.values()].flatMap((alike) => {
    if (alike.length < minAlike) return [];
    const counts = new Map<number, number>();
    for (const { size } of alike) counts.set(size, (counts.get(size) ?? 0) + 1);
    const usual = [...counts].find(([, count]) => count * 2 > alike.length)?.[0] ?? 0;
    return alike
      .filter(({ size }) => size < usual * sameRatio)
      .map((part) => ({ part, wanted: usual, by: "others" as const, now: part.size }));
  });
}
