// core: pure
import { type FaultKind, faultCatalog } from "@ringrift/protocol";
import { catalogEntry } from "@ringrift/protocol/internal";

/** The ledger's key for a fault is its title in 0.3.0. Add the former title of a kind here when you change it. */
const formerTitles: Partial<Record<string, string>> = {
  gpu_memory_errors: "GPU memory errors",
  gpu_pcie_lanes_missing: "GPU PCIe lanes missing",
  gpu_pcie_slow: "GPU PCIe slow",
  disk_filling: "Disk filling",
  disk_slow: "Disk slow",
  disk_errors: "Disk errors",
  disk_pressure: "Disk pressure",
  array_degraded: "Array degraded",
  network_mount_down: "Network mount down",
  port_down: "Port down",
  port_not_ready: "Port not ready",
  port_slow: "Port slow",
  port_errors: "Port errors",
  port_flapping: "Port flapping",
  port_hung: "Port hung",
  pcie_link_slow: "PCIe link slow",
  kernel_limit: "Kernel limit",
  process_stuck: "Process stuck",
  kernel_fault: "Kernel fault",
  clock_source_slow: "Clock source slow",
  metric_file_stale: "Metric file stale",
  agent_slow: "Agent slow",
  nodes_never_reported: "Nodes never reported",
  node_outdated: "Node outdated",
  daemon_impaired: "Daemon impaired",
  daemon_stuck: "Daemon stuck",
  stage_overdue: "Stage overdue",
  stage_failing: "Stage failing",
  requeue_stalled: "Requeue stalled",
  loss_invalid: "Loss invalid",
} satisfies Partial<Record<FaultKind, string>>;

export function storedFaultName(kind: string): string {
  const title = catalogEntry(kind)?.title;
  return title === undefined ? kind : (formerTitles[kind] ?? title);
}

const currentTitles: ReadonlyMap<string, string> = new Map(
  Object.entries(faultCatalog).map(([kind, { title }]) => [storedFaultName(kind), title]),
);

export function shownFaultName(stored: string): string {
  return currentTitles.get(stored) ?? stored;
}
