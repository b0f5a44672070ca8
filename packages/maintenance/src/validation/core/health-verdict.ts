// core: pure
import { distinctFaults, isLoadEffect, isStartupFault } from "@ringrift/probe-kit/internal";
import type { Fault, FaultKind } from "@ringrift/protocol";
import { blocksUndrain } from "@ringrift/protocol/internal";
import { failed, postponed, type TestedGpu, type Verdict } from "./verdict.ts";

/** One run of all health checks. */
export interface HostHealth {
  readonly faults: readonly Fault[];
  /** The open faults that the host's agent has recorded in this boot. */
  readonly agentFaults: readonly Fault[];
  /** Checks that may have a result next time. */
  readonly timedOut: readonly string[];
  /** Checks without a complete result, for example because they lack a permission. */
  readonly incomplete: readonly string[];
  readonly isBooting: boolean;
}

export interface HealthVerdict extends Verdict {
  /** The tests can add evidence to a warning, but must not stress a node with a critical fault. */
  readonly allowsTests?: boolean;
}

export type Phase = "before" | "after";

/** One run cannot find these, because they need the agent's history or settings. */
const agentOnlyKinds: ReadonlySet<string> = new Set<FaultKind>([
  "nvlink_errors",
  "gpu_odd",
  "gpu_pcie_slow",
  "gpu_pcie_lanes_missing",
  "port_flapping",
  "disk_hung",
  "process_missing",
]);
/** They say nothing about the host. */
const ignoredKinds: ReadonlySet<string> = new Set<FaultKind>(["validation_failed", "drill", "stage_failing"]);

/** Fails a node for the faults that block automatic undraining. Undefined if there is no problem. */
export function judgeHealth(
  health: HostHealth,
  gpus: readonly TestedGpu[],
  phase: Phase,
): HealthVerdict | undefined {
  const counts = (fault: Fault): boolean =>
    blocksUndrain(fault) && !ignoredKinds.has(fault.kind) && !(phase === "after" && isLoadEffect(fault));
  // The agent has until the end of the tests to notice a recent fix.
  const recorded = phase === "after" ? health.agentFaults.filter(counts) : [];
  const all = distinctFaults([...health.faults.filter(counts), ...recorded.filter(isAgentOnly)]);
  const settled = all
    .filter((fault) => !(health.isBooting && isStartupFault(fault)))
    .sort((a, b) => urgencyOf(b) - urgencyOf(a));
  if (settled[0] !== undefined) return failure(settled[0], settled, gpus, phase);
  if (all[0] !== undefined)
    return postponed(`The node is still booting: ${all[0].summary}.`, "Validate again in 5 minutes.");
  if (health.timedOut.length > 0)
    return postponed(
      `The node's health is unknown. These checks did not finish: ${health.timedOut.join(", ")}.`,
      "Run `ringrift scan` on the node, then validate again.",
    );
  return (
    recorded[0] &&
    postponed(
      `The agent still has an open fault: ${recorded[0].summary}.`,
      "Check that the agent is running, and validate again when it has cleared the fault.",
    )
  );
}

/** What does not change the outcome, but an operator should know before undraining. */
export function healthNotes({ faults, incomplete }: HostHealth, phase: Phase): readonly string[] {
  const warnings = faults.filter(
    (fault) =>
      fault.severity === "warning" &&
      fault.kind !== "check_gave_no_result" &&
      !blocksUndrain(fault) &&
      // A power brake that outlasts the load is worth a note.
      (phase === "before" || !isLoadEffect(fault) || fault.kind === "gpu_slowed"),
  );
  return [
    ...(incomplete.length > 0
      ? [`These health checks had no complete result: ${incomplete.join(", ")}.`]
      : []),
    ...warnings.map(({ summary }) => `Health warning: ${summary}.`),
  ];
}

function failure(
  worst: Fault,
  faults: readonly Fault[],
  gpus: readonly TestedGpu[],
  phase: Phase,
): HealthVerdict {
  // A lost GPU causes faults on its neighbors.
  const causes = worst.kind === "gpu_lost" ? faults.filter(({ kind }) => kind === "gpu_lost") : faults;
  const blamed = gpus.flatMap(({ index, busId }) => {
    const own = causes.find(({ subject }) => subject === `gpu:${busId}`);
    return own === undefined ? [] : [[index, failed(`${own.summary}.`)] as const];
  });
  const more = causes.length > 1 ? ` (and ${causes.length - 1} more)` : "";
  return {
    ...failed(`Fault ${phase} the tests: ${worst.summary}${more}.`, worst.action || "Keep the node drained."),
    gpus: new Map(blamed),
    allowsTests: worst.severity !== "critical",
  };
}

function isAgentOnly({ kind }: Fault): boolean {
  return agentOnlyKinds.has(kind) || kind.startsWith("custom:") || kind.startsWith("daemon_");
}

function urgencyOf({ kind, severity }: Fault): number {
  return 2 * Number(severity === "critical") + Number(kind === "gpu_lost");
}
