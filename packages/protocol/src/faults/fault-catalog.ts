// core: pure
import type { CatalogEntry, CatalogedFault } from "./cataloged-fault.ts";
import { clusterFaults } from "./cluster-faults.ts";
import { daemonFaults } from "./daemon-faults.ts";
import { diskFaults } from "./disk-faults.ts";
import { gpuFaults } from "./gpu-faults.ts";
import { hostFaults } from "./host-faults.ts";
import { jobFaults } from "./job-faults.ts";
import { memoryFaults } from "./memory-faults.ts";
import { networkFaults } from "./network-faults.ts";
import { partFaults } from "./part-faults.ts";
import { programFaults } from "./program-faults.ts";
import { repairFaults } from "./repair-faults.ts";
import { schedulerFaults } from "./scheduler-faults.ts";

const parts = {
  GPU: gpuFaults,
  Memory: memoryFaults,
  "Disks and file systems": diskFaults,
  Network: networkFaults,
  "Cards, processors and limits": partFaults,
  Node: hostFaults,
  "Agents and servers": programFaults,
  Cluster: clusterFaults,
  Scheduler: schedulerFaults,
  "Daemons and training": daemonFaults,
  Jobs: jobFaults,
  "Validation and repair": repairFaults,
};
type Parts = typeof parts;
export type FaultKind = { [Part in keyof Parts]: keyof Parts[Part] }[keyof Parts];

/** Every kind of fault that the programs know, by the part of the system. */
export const faultsByPart: Readonly<Record<string, Readonly<Record<string, CatalogedFault>>>> = parts;
export const faultCatalog: Readonly<Record<FaultKind, CatalogEntry>> = Object.assign(
  {},
  ...Object.values(parts),
);

/** Undefined for a custom kind, or one from a newer version. */
export function catalogEntry(kind: string): CatalogEntry | undefined {
  return Object.hasOwn(faultCatalog, kind) ? faultCatalog[kind as FaultKind] : undefined;
}
