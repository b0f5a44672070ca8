// core: pure
import { type CatalogedFault, type Fault, faultCatalog } from "@ringrift/protocol";
import { saidOutright, statusOfFaults } from "@ringrift/protocol/internal";
import { distinctFaults, faultKey, withEvidence } from "./check-faults.ts";
import { type Held, type HysteresisCounts, hold, nothingHeld } from "./hysteresis.ts";

/** What one run of a check has seen. */
export interface Look {
  readonly faults: readonly Fault[];
  readonly atSeconds: number;
  /** True for a fault that the kernel or a driver said itself. */
  readonly isSaidOutright: (fault: Fault) => boolean;
  /** True for a fault of which this run can say nothing. It neither lasts nor ends. */
  readonly isUnread: (fault: Fault) => boolean;
  /** True for a critical fault that this run cannot downgrade, because the check lacks the history. */
  readonly isUndecided?: ((fault: Fault) => boolean) | undefined;
  /** Looks in a row that confirm a fault, where the user said so; else the catalogue does. */
  readonly looks?: number | undefined;
}

/** What is remembered of the looks before. */
export interface HeldFaults {
  /** Every open fault, confirmed or not, by kind and subject. */
  readonly open: ReadonlyMap<string, HeldFault>;
  /** When faults began within the last minutes, also those that are over. */
  readonly begins: ReadonlyMap<string, readonly number[]>;
}

interface HeldFault {
  readonly held: Held;
  /** As it was passed on last. */
  readonly fault: Fault;
  readonly since: number;
  /** It came so often that it counts as one that lasts. */
  readonly isRecurring: boolean;
}

const healthy: Held = { ...nothingHeld, confirmed: "healthy" };
const recurring = { times: 3, withinSeconds: 600 };
/** A kind that must last this long shows how busy the node is: many short cases of it are no fault. */
const lastingSeconds = 300;
/** A fault is looked at once more this long before it is an alert. */
const beforeAlertSeconds = 3;

/** The faults that were open before a restart: they have been confirmed. */
export function heldBefore(faults: readonly Fault[]): HeldFaults {
  const open = faults
    .filter(({ severity }) => severity !== "info")
    .map((fault): [string, HeldFault] => {
      const held: Held = { ...nothingHeld, confirmed: statusOfFaults([fault]) };
      return [faultKey(fault), { held, fault, since: Number.NEGATIVE_INFINITY, isRecurring: false }];
    });
  return { open: new Map(open), begins: new Map() };
}

/**
 * One more look. A new fault has severity info until as many looks in a row have seen it as its kind needs, and one that got worse keeps
 * its old severity until then.
 */
export function confirmFaults(
  before: HeldFaults,
  look: Look,
): { readonly held: HeldFaults; readonly faults: readonly Fault[]; readonly lookAgainSeconds?: number } {
  const open = new Map<string, HeldFault>();
  const begins = new Map<string, readonly number[]>();
  for (const [key, times] of before.begins) {
    const recent = times.filter((time) => look.atSeconds - time < recurring.withinSeconds);
    if (recent.length > 0) begins.set(key, recent);
  }
  for (const fault of look.faults) {
    const key = faultKey(fault);
    const known = before.open.get(key);
    if (known === undefined) begins.set(key, [...(begins.get(key) ?? []), look.atSeconds]);
    const isRecurring =
      known?.isRecurring ?? ((begins.get(key)?.length ?? 0) >= recurring.times && countsReturns(fault));
    open.set(key, seenAgain(known, fault, look, isRecurring));
  }
  for (const [key, known] of before.open) {
    if (open.has(key)) continue;
    const next = look.isUnread(known.fault) ? known : missed(known, look);
    if (next !== null) open.set(key, next);
  }
  const waits = [...open.values()].flatMap((fault) => nextLookSeconds(fault, look) ?? []);
  return {
    held: { open, begins },
    faults: distinctFaults([...open.values()].map(({ fault }) => fault)),
    ...(waits.length === 0 ? {} : { lookAgainSeconds: Math.min(...waits) }),
  };
}

function seenAgain(known: HeldFault | undefined, fault: Fault, look: Look, isRecurring: boolean): HeldFault {
  const isMilder = known?.fault.severity === "critical" && fault.severity !== "critical";
  if (isMilder && look.isUndecided?.(known.fault) === true) return known;
  const isOutright = look.isSaidOutright(fault);
  const counts = countsOf(fault, look);
  const raise = isOutright || isRecurring ? 1 : counts.raise;
  const held = hold(known?.held ?? healthy, statusOfFaults([fault]), { ...counts, raise });
  const since = known?.since ?? look.atSeconds;
  // It was worse, and it is not confirmed yet that it got better.
  if (held.better > 0 && known !== undefined) return { ...known, held };
  const dated = isRecurring ? { ...fault, alertAfterSeconds: 0 } : isOutright ? saidOutright(fault) : fault;
  return { held, fault: unconfirmed(dated, held, raise), since, isRecurring };
}

/** After a look that did not see it; null where it is over. Before it can be an alert one such look ends it, or its alert would come late. */
function missed(known: HeldFault, look: Look): HeldFault | null {
  const hasLasted = look.atSeconds - known.since >= (known.fault.alertAfterSeconds ?? 0);
  const counts = countsOf(known.fault, look);
  const held = hold(known.held, "healthy", hasLasted ? counts : { ...counts, clear: 1 });
  return held.confirmed === "healthy" ? null : { ...known, held };
}

/** The fault with the severity that is confirmed. */
function unconfirmed(fault: Fault, { confirmed, worse }: Held, raise: number): Fault {
  if (worse === 0) return fault;
  const severity = confirmed === "degraded" ? "warning" : "info";
  return withEvidence(
    { ...fault, severity },
    `Awaiting confirmation: seen in ${worse} of ${raise} consecutive runs`,
  );
}

/** When the next look is due: soon where a fault is not confirmed, and right before it is an alert. */
function nextLookSeconds({ held, fault, since }: HeldFault, look: Look): number | undefined {
  const { lookAgainSeconds } = catalogedOf(fault);
  // A user's own check keeps its interval.
  if (lookAgainSeconds === undefined || look.looks !== undefined || look.isSaidOutright(fault))
    return undefined;
  if (held.worse > 0) return lookAgainSeconds;
  if (fault.severity === "info") return undefined;
  const wait = since + (fault.alertAfterSeconds ?? 0) - beforeAlertSeconds - look.atSeconds;
  return wait >= beforeAlertSeconds ? wait : undefined;
}

function countsOf(fault: Fault, { looks }: Look): HysteresisCounts {
  const { looks: raise = 2, looksToEnd: clear = 1 } = catalogedOf(fault);
  return { raise: looks ?? raise, clear };
}

function countsReturns(fault: Fault): boolean {
  const { looksToEnd = 1, alertAfterSeconds = 0 } = catalogedOf(fault);
  return looksToEnd === 1 && alertAfterSeconds < lastingSeconds;
}

function catalogedOf({ kind }: Fault): Partial<CatalogedFault> {
  return (faultCatalog as Readonly<Record<string, CatalogedFault>>)[kind] ?? {};
}
