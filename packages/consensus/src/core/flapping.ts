import type { LinkState } from "@ringrift/protocol";

// A member that goes down and comes back all the time is one problem, not hundreds. After ten returns within a minute it is
// shown as suspect until it stays for a minute. Only a long absence is still shown as down.

/** So many returns from down within the window damp the member. */
const mostReturns = 10;
const windowMs = 60_000;
/** How long it must stay before it is shown as alive again. */
const calmMs = 60_000;
/** How long it must be away before it is shown as down. */
const longAbsenceMs = 30_000;

/** How often one member was down and came back; only `damp` changes it. */
export interface Flapping {
  /** When it came back, oldest first. */
  returns: number[];
  wasDown: boolean;
  awaySince: number | null;
  /** Until when it must stay to be shown as alive again; null while it is not damped. */
  dampedUntil: number | null;
}

export function createFlapping(): Flapping {
  return { returns: [], wasDown: false, awaySince: null, dampedUntil: null };
}

/** The state to show for a member in the state `judged`. */
export function damp(flapping: Flapping, judged: LinkState, now: number): LinkState {
  if (judged === "left") {
    Object.assign(flapping, createFlapping());
    return judged;
  }
  if (judged === "alive") return comeBack(flapping, now);
  flapping.wasDown ||= judged === "down";
  flapping.awaySince ??= now;
  if (flapping.dampedUntil === null) return judged;
  flapping.dampedUntil = now + calmMs;
  return now - flapping.awaySince >= longAbsenceMs ? judged : "suspect";
}

function comeBack(flapping: Flapping, now: number): LinkState {
  if (flapping.wasDown) {
    flapping.returns = [...flapping.returns.filter((at) => now - at < windowMs), now];
    if (flapping.returns.length >= mostReturns) flapping.dampedUntil = now + calmMs;
  }
  flapping.wasDown = false;
  flapping.awaySince = null;
  if (flapping.dampedUntil !== null && now < flapping.dampedUntil) return "suspect";
  if (flapping.dampedUntil !== null) Object.assign(flapping, createFlapping());
  return "alive";
}
