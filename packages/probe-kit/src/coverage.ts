// core: pure
import type { Judgement, SourceAccess } from "./judgement.ts";
import type { HostParts } from "./parts/host-parts.ts";
import type { Part } from "./parts/known-parts.ts";

/** Decides whether an unreadable source is a setup note or a warning. */
export interface Coverage {
  /** Records the accesses, and replaces the warnings about sources that were never readable with a note. */
  apply(judgement: Judgement): Judgement;
  /** Records that an earlier agent read this source, unless its loss has been accepted. */
  inherit(subject: string): void;
  wasReadable(subject: string): boolean;
}

/** @param parts Stores the readable sources across restarts, until `ringrift accept` sets a new baseline. */
export function createCoverage(parts: HostParts, allowsNotes: boolean): Coverage {
  const seen = new Map<string, Part>();
  const known = (subject: string): Part | undefined => parts.known("source").find(({ id }) => id === subject);
  const wasReadable = (subject: string): boolean => known(subject)?.size === 1;

  function record(id: string, isReadable: boolean): void {
    const size = Number(isReadable);
    if (seen.get(id)?.size === size) return;
    seen.set(id, { id, place: id, name: id, model: id, size });
    // Includes sources whose checks have not run yet, or their accepted loss would be dropped.
    parts.update("source", [...parts.known("source").filter((part) => !seen.has(part.id)), ...seen.values()]);
  }

  return {
    wasReadable,
    inherit: (subject) => {
      if (known(subject) === undefined) record(subject, true);
    },
    apply(judgement) {
      const { accesses = [] } = judgement;
      for (const { subject, isReadable } of accesses) record(subject, isReadable);
      const hidden = accesses.filter(({ subject, isReadable }) => !isReadable && !wasReadable(subject));
      return allowsNotes && hidden.length > 0 ? withNote(judgement, hidden) : judgement;
    },
  };
}

/** Every release treats `not_applicable` as neither passed nor degraded. Other faults of the check still decide its state. */
function withNote({ faults, details, measures = [] }: Judgement, hidden: readonly SourceAccess[]): Judgement {
  const notMonitored = [...new Set(hidden.map(({ source }) => source))];
  return {
    faults: faults.filter(
      ({ kind, subject }) =>
        kind !== "check_gave_no_result" || !hidden.some((one) => one.subject === subject),
    ),
    absence: "not_applicable",
    reason: `no access to ${notMonitored.join(" or ")}`,
    details: { ...details, notMonitored },
    measures,
  };
}
