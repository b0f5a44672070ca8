import type { Fault } from "@ringrift/protocol";
import { advise, withRemedy } from "@ringrift/protocol/internal";
import { isStartupFault } from "./boot-grace.ts";
import { faultKey, reasonOfFaults, stateOfFaults } from "./check-faults.ts";
import { confirmFaults, heldBefore } from "./confirmed-faults.ts";
import { withConfirmedFaults } from "./confirmed-gpu.ts";
import type { Probe, ProbeOutcome } from "./probe.ts";
import { runProbe } from "./run-probe.ts";
import { isLoadEffect } from "./test-load.ts";

export interface WatchOptions {
  readonly nowSeconds: () => number;
  /**
   * Faults of this check that were open when the program last ended. They need no second run to
   * count.
   */
  readonly openBefore?: readonly Fault[];
  /**
   * Whether this program itself was late at any time since then. A check without a result says
   * nothing of the host then.
   */
  readonly wasLateSince?: (seconds: number) => boolean;
  /** Whether a validation is running. The effects of its load then open no new faults. */
  readonly isUnderTest?: () => boolean;
  /** Whether the host is booting. A component that is not up yet then opens no new fault. */
  readonly isBooting?: () => boolean;
}

/** A check that runs again and again. */
export interface WatchedProbe {
  /** Runs it once, as `runProbe` does. */
  run(): Promise<ProbeOutcome>;
  /** What cannot wait for the next run; null when there is nothing new. */
  poll(): Promise<ProbeOutcome | null>;
}

/**
 * The check without its spikes. A new fault has severity info until enough runs in a row have found
 * it, and the next run comes after `lookAgainSeconds`. `details.seen` has the last run's result
 * where it differs.
 */
export function watchedProbe(probe: Probe, options: WatchOptions): WatchedProbe {
  const { nowSeconds, openBefore = [], wasLateSince = () => false, isUnderTest = () => false } = options;
  let held = heldBefore(openBefore);
  const earlier = held.open;
  let isPending = false;

  /** Runs after confirmation, so that a component that stays down is a fault as soon as the grace period ends. */
  function withBootGrace(outcome: ProbeOutcome): ProbeOutcome {
    const isBooting = options.isBooting?.() ?? false;
    if (!isBooting && !isPending) return outcome;
    const isUnconfirmed = (fault: Fault): boolean => (held.open.get(faultKey(fault))?.held.worse ?? 0) > 0;
    const isAwaited = (fault: Fault): boolean =>
      isBooting &&
      isStartupFault(fault) &&
      (fault.severity !== "info" || isUnconfirmed(fault)) &&
      !earlier.has(faultKey(fault)) &&
      probe.isSaidOutright?.(fault) !== true;
    isPending = outcome.isPending === true || outcome.faults.some(isBooting ? isAwaited : isUnconfirmed);
    if (!isPending) return outcome;
    const faults = outcome.faults.map((fault) => (isAwaited(fault) ? asBootNote(fault) : fault));
    return asPending(withFaults(outcome, faults));
  }

  function confirm(found: ProbeOutcome, isLate: boolean): ProbeOutcome {
    const outcome = isLate ? withoutTimeouts(found) : found;
    const { report, faults, isDeferred = false } = outcome;
    if (report.state === "not_applicable" && !isDeferred) {
      held = heldBefore([]);
      return outcome;
    }
    const unread = new Set(
      found.faults.filter(isLate ? isTimeout : isNoResult).map(({ subject }) => subject),
    );
    const gaveNothing =
      report.state === "unknown" && (unread.size === 0 || unread.has(`check:${probe.name}`));
    const isUnread = (fault: Fault): boolean =>
      gaveNothing ||
      isDeferred ||
      (fault.subject !== "node" && unread.has(fault.subject)) ||
      outcome.isUndecided?.(fault) === true;
    const confirmed = confirmFaults(held, {
      faults,
      atSeconds: nowSeconds(),
      isSaidOutright: (fault) => probe.isSaidOutright?.(fault) ?? false,
      isUnread,
      isUndecided: outcome.isUndecided,
      looks: probe.confirmRuns,
    });
    held = confirmed.held;
    const { lookAgainSeconds: planned } = outcome;
    // A check that got no answer knows best when to ask again.
    const asked = gaveNothing && planned !== undefined ? [planned] : [planned, confirmed.lookAgainSeconds];
    const waits = asked.filter((wait) => wait !== undefined);
    const next = waits.length === 0 ? outcome : { ...outcome, lookAgainSeconds: Math.min(...waits) };
    const seen = new Set(faults.map(faultKey));
    if (gaveNothing)
      return { ...next, faults: confirmed.faults.filter((fault) => seen.has(faultKey(fault))) };
    const unseenFaults = confirmed.faults.filter((fault) => !isUnread(fault) && !isAmong(faults, fault));
    return withFaults(unseenFaults.length === 0 ? next : { ...next, unseenFaults }, confirmed.faults);
  }

  function withoutTestLoad(outcome: ProbeOutcome, wasUnderTest: boolean): ProbeOutcome {
    const expected = outcome.faults.filter((fault) => isLoadEffect(fault) && !held.open.has(faultKey(fault)));
    if (expected.length === 0 || !(wasUnderTest || isUnderTest())) return outcome;
    const faults = outcome.faults.filter((fault) => !expected.includes(fault));
    const notes = expected.map(
      (fault): Fault => ({ ...fault, severity: "info", summary: `${fault.summary} during a validation` }),
    );
    return { ...withFaults(outcome, [...faults, ...notes]), faults };
  }

  return {
    run: async () => {
      const startedAt = nowSeconds();
      const wasUnderTest = isUnderTest();
      const outcome = await runProbe(probe, nowSeconds);
      return withBootGrace(confirm(withoutTestLoad(outcome, wasUnderTest), wasLateSince(startedAt)));
    },
    poll: async () => {
      const outcome = (await probe.poll?.()) ?? null;
      return outcome === null ? null : withBootGrace(confirm(withoutTestLoad(outcome, false), false));
    },
  };
}

function asBootNote(fault: Fault): Fault {
  return { ...withRemedy(fault, [advise.task("Wait for the node to finish booting.")]), severity: "info" };
}

function asPending(outcome: ProbeOutcome): ProbeOutcome {
  const { report } = outcome;
  if (report.state === "degraded" || report.state === "unhealthy") return { ...outcome, isPending: true };
  const reason = "waiting for the node to finish booting";
  return { ...outcome, isPending: true, report: { ...report, state: "unknown", reason } };
}

/** A critical fault that was found as a warning was not found. */
function isAmong(found: readonly Fault[], fault: Fault): boolean {
  return found.some(
    (other) =>
      faultKey(other) === faultKey(fault) && (fault.severity !== "critical" || other.severity === "critical"),
  );
}

function isNoResult({ kind }: Fault): boolean {
  return kind === "check_gave_no_result";
}

/** True for a fault that a late answer looks like. */
function isTimeout(fault: Fault): boolean {
  return isNoResult(fault) || fault.kind === "container_runtime_down";
}

const lookAgainSeconds = 15;

/** The outcome without what may only have been late. */
function withoutTimeouts(outcome: ProbeOutcome): ProbeOutcome {
  const faults = outcome.faults.filter((fault) => !isTimeout(fault));
  if (faults.length === outcome.faults.length) return outcome;
  const reason = "The check timed out because the agent was overloaded. It will be retried shortly.";
  return { ...outcome, faults, lookAgainSeconds, report: { ...outcome.report, state: "unknown", reason } };
}

function withFaults(outcome: ProbeOutcome, faults: readonly Fault[]): ProbeOutcome {
  if (faults.length === 0) return outcome;
  const { report, gpus } = outcome;
  const state = stateOfFaults(faults);
  const details = state === report.state ? report.details : { ...report.details, seen: report.state };
  return {
    ...outcome,
    ...(gpus ? { gpus: gpus.map((gpu) => withConfirmedFaults(gpu, faults)) } : {}),
    faults,
    report: { ...report, state, reason: reasonOfFaults(faults), details },
  };
}
