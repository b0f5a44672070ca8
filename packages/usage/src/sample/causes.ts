// core: pure
import type { Fault, NodeHealth, OpenFault } from "@ringrift/protocol";
import { asksForDrain, isDrill, type NodeAllocations, needsInspection } from "@ringrift/protocol/internal";
import type { Cause } from "../ledger/block.ts";
import { storedFaultName } from "../ledger/fault-names.ts";
import { plannedNames } from "../ledger/outages.ts";
import type { NodeSample } from "./sample.ts";

type GpuErrors = Pick<NodeHealth, "faults" | "gpuErrors" | "bootId">;
type FaultyNode = GpuErrors & Pick<NodeHealth, "status" | "link">;

/** A driver or firmware upgrade raises critical faults, but not for longer than this. */
const maxPlannedFaultSeconds = 3600;

const nodeDown: Cause = { name: "Node down", isDiagnosed: false };
const drained: Cause = { name: plannedNames.drained, isDiagnosed: false };
const shutDown: Cause = { name: plannedNames.shutDown, isDiagnosed: false };
const schedulerDrain: Cause = { name: "Drained by the scheduler", isDiagnosed: false };
const faultyGpu: Cause = { name: "GPU fault", isDiagnosed: false };

export function isOutage({ kind }: Fault): boolean {
  return kind === "node_down" || kind === "provider_down";
}

function isCritical(fault: Fault): boolean {
  return fault.severity === "critical" && !isDrill(fault);
}

/** The same for every occurrence, unlike the fault's summary: `Xid 79`, `Disk full`. */
export function faultName(node: GpuErrors, fault: Fault): string {
  if (isOutage(fault)) return nodeDown.name;
  const xid = firstXid(node, fault);
  return xid === undefined ? storedFaultName(fault.kind) : `Xid ${xid}`;
}

/** Later errors of a GPU usually follow from its first one. */
function firstXid({ gpuErrors, bootId }: GpuErrors, fault: Fault): number | undefined {
  const error = gpuErrors.find(
    (each) =>
      fault.subject === `gpu:${each.gpu}` &&
      each.xid !== null &&
      (each.severity === "critical" || each.severity === "error") &&
      each.bootId === (bootId ?? each.bootId),
  );
  return error?.xid ?? undefined;
}

/** How the scheduler and the leader see a node. */
export interface NodeContext extends Pick<NodeAllocations, "outage" | "isFailure"> {
  /** Also true for a drained node whose `outage` is `down`. */
  readonly isDrained: boolean;
  readonly isReporting: boolean;
  readonly hasUnavailableGpus: boolean;
  /** None of them is faulty or missing. */
  readonly isOnlyDrained?: boolean;
}

/** Why the node is out of service, if it is. */
export function causeOf(node: FaultyNode, context: NodeContext): Pick<NodeSample, "cause" | "mayBePlanned"> {
  const { outage, isDrained } = context;
  // The faults of a silent node concern its connection.
  const fault = context.isReporting ? outageFault(node, outage !== null) : undefined;
  const isCertain =
    fault !== undefined &&
    (fault.ageSeconds >= maxPlannedFaultSeconds ||
      fault.kind === "validation_failed" ||
      needsInspection(fault) ||
      firstXid(node, fault) !== undefined);
  return {
    cause: fault ? { name: faultName(node, fault), isDiagnosed: true } : undiagnosedCause(node, context),
    // After a clean shutdown, the scheduler notices the node's return later than the leader.
    mayBePlanned: !isCertain && (isDrained || (outage === "down" && node.link !== "down")),
  };
}

function outageFault({ faults, status }: FaultyNode, isRemoved: boolean): OpenFault | undefined {
  const critical = faults.filter(isCritical);
  return (
    critical.find(({ subject }) => subject.startsWith("gpu:")) ??
    critical.find(({ kind }) => isRemoved || status === "unhealthy" || kind.startsWith("gpu")) ??
    faults.find(
      (fault) => isRemoved && fault.severity === "warning" && asksForDrain(fault) && !isDrill(fault),
    )
  );
}

function undiagnosedCause({ link }: FaultyNode, context: NodeContext): Cause | null {
  const { outage, isFailure, hasUnavailableGpus, isOnlyDrained } = context;
  if (outage === null && !hasUnavailableGpus) return null;
  if (outage === null) return isOnlyDrained ? drained : faultyGpu;
  if (outage === "down") return link === "left" ? shutDown : nodeDown;
  return isFailure ? schedulerDrain : drained;
}
