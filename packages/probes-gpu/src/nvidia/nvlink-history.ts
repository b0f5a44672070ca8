// core: pure
import { CounterHistory, recurrence } from "@ringrift/probe-kit/internal";
import {
  countersOf,
  isDamage,
  type LinkErrors,
  type LinkFinding,
  type NvlinkErrorKind,
} from "./nvlink-errors.ts";

/** Healthy links have occasional bit errors. This many within an hour count as much as one recovery. */
const nvlinkErrorsPerEvent = 100;

/** Counters that stay constant on a healthy link, with their units. */
const linkEvents: Readonly<Partial<Record<NvlinkErrorKind, string>>> = {
  recovery: "recoveries",
  recovery_successful: "recoveries",
  recovery_failed: "failed recoveries",
  link_integrity: "link integrity errors",
};

interface Tracked {
  readonly uuid: string;
  readonly link: number;
  readonly unit: string;
}

/** The NVLinks whose errors recur over hours. A link that is missing from a sample keeps its history. */
export class NvlinkHistory {
  readonly #counters = new CounterHistory();
  #recurring = new Map<string, Tracked & LinkFinding>();
  /** The GPUs that had errors in the first sample, until their counters are reset. */
  #first: { readonly at: number; readonly uuids: Set<string> } | null = null;

  observe(gpus: ReadonlyMap<string, LinkErrors>, now: number): void {
    if (gpus.size > 0) this.#first ??= { at: now, uuids: new Set(gpus.keys()) };
    for (const [uuid, links] of gpus)
      if (!countersOf(links).some(({ kind, count }) => isTracked(kind) && count > 0))
        this.#first?.uuids.delete(uuid);
    const tracked = new Map<string, Tracked>(this.#recurring);
    for (const [uuid, links] of gpus)
      for (const { link, kind, count } of countersOf(links)) {
        const unit = linkEvents[kind];
        if (!isTracked(kind)) continue;
        const key = `${uuid}/${link}/${kind}`;
        this.#counters.observe(key, count, now, unit === undefined ? nvlinkErrorsPerEvent : 1);
        tracked.set(key, { uuid, link, unit: unit ?? `${kind.replaceAll("_", " ")} errors` });
      }
    this.#recurring = new Map();
    for (const [key, counter] of tracked) {
      const text = this.#counters.recurring(key, counter.unit, now);
      if (text !== null) this.#recurring.set(key, { ...counter, text });
    }
  }

  isTooShort(uuid: string, now: number): boolean {
    return this.#first?.uuids.has(uuid) === true && now - this.#first.at < recurrence.quietSeconds;
  }

  findings(uuid: string): LinkFinding[] {
    return [...this.#recurring.values()].filter((finding) => finding.uuid === uuid);
  }
}

function isTracked(kind: NvlinkErrorKind): boolean {
  return kind in linkEvents || isDamage(kind);
}
