import type { HostOptions } from "@ringrift/probe-kit";
import type { Host } from "@ringrift/probe-kit/internal";
import { HealthThresholds, type ServerClock } from "@ringrift/protocol";
import type { BmcStateFile } from "./bmc/bmc-probe.ts";
import { createSlotReader, type ReadSlots } from "./parts/pci-cards.ts";

export interface HostProbeOptions extends HostOptions {
  /** The offset at which the clock is reported as wrong. Default: `HealthThresholds.CLOCK_OFFSET_SECONDS`. */
  readonly clockOffsetSeconds?: number;
  /** This host's clock offset from each server, if it is connected to a mesh. */
  readonly serverClocks?: () => readonly ServerClock[];
  /** @internal Without it, the BMC check cannot find the cause of a reboot. */
  readonly bmcStateFile?: BmcStateFile;
  /** @internal */
  readonly bmcCacheFile?: string;
}

/** A host with the state that the operating system and hardware checks share. */
export interface SystemHost extends Host {
  readonly clockOffsetSeconds: number;
  readonly serverClocks: (() => readonly ServerClock[]) | undefined;
  readonly bmcStateFile: BmcStateFile | undefined;
  readonly bmcCacheFile: string | undefined;
  readonly readSlots: ReadSlots;
}

export function createSystemHost(host: Host, options: HostProbeOptions): SystemHost {
  return {
    ...host,
    clockOffsetSeconds: options.clockOffsetSeconds ?? HealthThresholds.CLOCK_OFFSET_SECONDS,
    serverClocks: options.serverClocks,
    bmcStateFile: options.bmcStateFile,
    bmcCacheFile: options.bmcCacheFile,
    readSlots: createSlotReader(host),
  };
}
