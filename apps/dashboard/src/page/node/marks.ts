import type { AlertRow, LiveNodePage } from "@ringrift/protocol";
import type { StateTone } from "@ringrift/protocol/internal";
import { type Axis, partOf } from "../curve/samples.ts";
import { jobName } from "../words.ts";

/** Something that happened on a node, as it crosses its curves. */
export interface Mark {
  readonly key: string;
  readonly tone: StateTone;
  readonly text: string;
  readonly from: number;
  /** Null while it lasts; `from` for a moment. */
  readonly to: number | null;
}

/** The faults on this axis and the starts of the jobs that run, the newest first. */
export function marksOf(
  { jobs, needs }: LiveNodePage,
  alerts: readonly AlertRow[],
  axis: Axis,
): readonly Mark[] {
  const known = new Set(alerts.map(({ id }) => id));
  // What the page shows as a fault is on the line at once.
  const fresh = needs.filter(
    ({ alerts: ids, phase }) => phase !== "back" && !ids.some((id) => known.has(id)),
  );
  const marks: readonly Mark[] = [
    ...alerts.flatMap(({ id, severity, summary, since, resolvedAt, quietSince }) =>
      severity === "info"
        ? []
        : { key: id, tone: severity, text: summary, from: since, to: resolvedAt ?? quietSince ?? null },
    ),
    ...fresh.flatMap(({ fault: { severity, summary }, since }) =>
      severity === "info" ? [] : { key: summary, tone: severity, text: summary, from: since, to: null },
    ),
    ...jobs.flatMap((job) => {
      const { key, startedAt: from } = job;
      return from === null
        ? []
        : { key, tone: "unknown" as const, text: `${jobName(job)} started`, from, to: from };
    }),
  ];
  return marks.filter(({ to }) => (to ?? axis.to) >= axis.from).sort((a, b) => b.from - a.from);
}

/** Where the name of a mark stands: behind its line, or before it. */
export type Side = "after" | "before";

const order: readonly StateTone[] = ["critical", "warning", "unknown"];

/** The names that have room, those of the worst marks first. @param room of one name, as a part of the width */
export function placeNames(marks: readonly Mark[], axis: Axis, room: number): ReadonlyMap<string, Side> {
  const taken: number[] = [];
  const sides = new Map<string, Side>();
  for (const { key, from } of marks.toSorted((a, b) => order.indexOf(a.tone) - order.indexOf(b.tone))) {
    const at = partOf(from, axis);
    const left = [at, at - room].find(
      (each) => each >= 0 && each + room <= 1 && taken.every((other) => Math.abs(other - each) >= room),
    );
    if (left === undefined) continue;
    taken.push(left);
    sides.set(key, left === at ? "after" : "before");
  }
  return sides;
}
