// core: pure
import { type Fault, isDrill, type NodeHealth } from "@ringrift/protocol";
import type { Cause } from "../ledger/block.ts";
import { storedFaultName } from "../ledger/fault-names.ts";

type FaultyNode = Pick<NodeHealth, "faults" | "gpuErrors" | "bootId">;

const nodeDown: Cause = { name: "Node down", isDiagnosed: false };
const drained: Cause = { name: "Drained", isDiagnosed: false };
const faultyGpu: Cause = { name: "GPU fault", isDiagnosed: false };

export function isOutage({ kind }: Fault): boolean {
  return kind === "node_down" || kind === "provider_down";
}

function isCritical(fault: Fault): boolean {
  return fault.severity === "critical" && !isDrill(fault);
}

/** The same for every occurrence, unlike the fault's summary: `Xid 79`, `Disk full`. */
export function faultName({ gpuErrors, bootId }: FaultyNode, fault: Fault): string {
  if (isOutage(fault)) return nodeDown.name;
  // Later errors of a GPU usually follow from its first one.
  const error = gpuErrors.find(
    (each) =>
      fault.subject === `gpu:${each.gpu}` &&
      each.xid !== null &&
      each.severity === "critical" &&
      each.bootId === (bootId ?? each.bootId),
  );
  if (error !== undefined) return `Xid ${error.xid}`;
  return storedFaultName(fault.kind);
}

/** Why some GPUs of the node are unavailable. */
export function causeOf(node: FaultyNode, outage: "drained" | "down" | null, isReporting: boolean): Cause {
  // The faults of a silent node concern its connection.
  const critical = isReporting ? node.faults.filter(isCritical) : [];
  const fault =
    critical.find(({ subject }) => subject.startsWith("gpu:")) ??
    critical.find(({ kind }) => outage !== null || kind.startsWith("gpu"));
  if (fault !== undefined) return { name: faultName(node, fault), isDiagnosed: true };
  if (outage === null) return faultyGpu;
  return outage === "down" ? nodeDown : drained;
}
