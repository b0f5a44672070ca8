// core: pure
import type { GpuProcessList } from "@ringrift/probe-kit";
import type { Fabric } from "./fabric.ts";
import type { GpuProcess } from "./gpu-processes.ts";
import type { SafetyValues } from "./safety-values.ts";
import type { SmiReading } from "./smi-readings.ts";
import type { Cell, CellFault } from "./smi-value.ts";

/**
 * One ECC counter. `volatile` counts since the driver was loaded, `aggregate` since the GPU was
 * made.
 */
export interface EccCounter {
  readonly kind: "corrected" | "uncorrected";
  readonly scope: "volatile" | "aggregate";
  /** Where, as nvidia-smi names it: `sram`, `dram`, `sram_parity`, or `all` on older drivers. */
  readonly location: string;
  readonly count: Cell<number>;
}

export interface MigDevice {
  readonly index: string;
  readonly gpuInstance: string;
  readonly memoryUsedBytes: Cell<number>;
  readonly memoryTotalBytes: Cell<number>;
  readonly uncorrectedErrors: Cell<number>;
}

/** Limits in °C, and how far away they are where the GPU gives only that (its T.Limit lines). */
export interface Temperatures {
  readonly gpu: Cell<number>;
  readonly slowdown: Cell<number>;
  readonly shutdown: Cell<number>;
  readonly limitMargin: Cell<number>;
  readonly slowdownMargin: Cell<number>;
  readonly shutdownMargin: Cell<number>;
  readonly memory: Cell<number>;
  readonly memoryMax: Cell<number>;
}

export const slowdownReasons = [
  "hw_slowdown",
  "hw_thermal_slowdown",
  "hw_power_brake_slowdown",
  "sw_thermal_slowdown",
  "sw_power_cap",
  "sync_boost",
  "applications_clocks_setting",
  "display_clocks_setting",
  "gpu_idle",
] as const;
export type SlowdownReason = (typeof slowdownReasons)[number];

/** What nvidia-smi says of one GPU, in base units, with every cell that has no value saying why. */
export interface GpuFacts {
  readonly index: number;
  /** The number that faults use. It differs from `index` after another GPU is lost. */
  readonly number?: number | undefined;
  readonly busId: string;
  readonly uuid: string;
  /** The maker's number; null where the GPU has none. */
  readonly serial: string | null;
  readonly name: string;
  /** The version of its firmware, as nvidia-smi wrote it. */
  readonly vbios: string;
  readonly fault: CellFault | null;
  readonly utilization: Cell<number>;
  readonly memoryUsedBytes: Cell<number>;
  readonly memoryTotalBytes: Cell<number>;
  readonly temperatures: Temperatures;
  readonly powerWatts: Cell<number>;
  readonly powerLimitWatts: Cell<number>;
  readonly smClockHertz: Cell<number>;
  readonly memoryClockHertz: Cell<number>;
  readonly slowdowns: Readonly<Record<SlowdownReason, Cell<boolean>>>;
  readonly ecc: readonly EccCounter[];
  readonly retirementPending: Cell<boolean>;
  readonly remapPending: Cell<boolean>;
  readonly remapFailure: Cell<boolean>;
  readonly repairPending: Cell<boolean>;
  readonly unrepairableMemory: Cell<boolean>;
  readonly sramThresholdExceeded: Cell<boolean>;
  /** The driver's own advice, such as `Reset`; null where it gives none. */
  readonly recoveryAction: string | null;
  /** Whether this driver gives such advice at all. */
  readonly tellsRecovery: boolean;
  readonly linkGeneration: Cell<number>;
  readonly linkGenerationMax: Cell<number>;
  readonly linkWidth: Cell<number>;
  readonly linkWidthMax: Cell<number>;
  readonly migEnabled: boolean;
  readonly migDevices: readonly MigDevice[];
  readonly migChangePending: boolean;
  readonly virtualization: string | null;
  /** What a virtual GPU says of its licence, such as `Licensed (Expiry: …)`; null elsewhere. */
  readonly license: string | null;
  /** Whether the GPU's memory is one with that of the host, as in GH200: the kernel uses both. */
  readonly isCoherent: boolean;
  readonly persistence: Cell<boolean>;
  readonly fabric: Fabric | null;
  /** Null where the driver does not say. */
  readonly processes: readonly GpuProcess[] | null;
  readonly readings: readonly SmiReading[];
  /** Every cell that says whether the GPU is safe and fast. */
  readonly safety: SafetyValues;
}

export function toProcessList({ busId, fault, processes }: GpuFacts): GpuProcessList {
  return {
    busId,
    hasFault: fault !== null,
    processes:
      processes?.map(({ pid, name, memoryBytes }) => ({ pid, name, memoryBytes: memoryBytes.value })) ?? null,
  };
}
