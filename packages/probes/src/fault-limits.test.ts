import { type FaultKind, faultCatalog, HealthThresholds } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { answerMs } from "./host/container-runtime.ts";
import { slow } from "./host/disk-io.ts";
import { hungSeconds, low, lowInodeRatio, nearlyFull, soonSeconds } from "./host/disk-space.ts";
import { flapping } from "./host/flapping-ports.ts";
import { manyErrors } from "./host/infiniband-counters.ts";
import { nearlyNone, scarce } from "./host/kernel-limits.ts";
import { crashDays } from "./host/kernel-state.ts";
import { nearRatio } from "./host/limits-probe.ts";
import { overwhelmedPerCore } from "./host/load.ts";
import { exhaustedAvailableRatio, lowAvailableRatio } from "./host/memory.ts";
import { bad, leastReceived } from "./host/network.ts";
import { fullIoLimit, fullMemoryLimit } from "./host/pressure.ts";
import { manyZombies } from "./host/processes.ts";
import { nearlyFullRatio, thrashingPagesPerSecond, tightMemoryRatio, zramFactor } from "./host/swap.ts";
import { warmMarginCelsius } from "./nvidia/gpu-heat.ts";
import { ownMemoryBytes } from "./nvidia/gpu-memory.ts";
import { driverHungSeconds } from "./nvidia/smi-silence.ts";
import { linksEverySeconds } from "./parts/parts-probe.ts";
import { bootSeconds } from "./parts/pci-cards.ts";
import { silentSeconds } from "./storage/network-mounts.ts";

const percent = (ratio: number): number => Math.round(ratio * 1000) / 10;
const gib = (bytes: number): number => bytes / 1024 ** 3;

/** The limits of the checks, in the units and the order in which the catalogue names them. */
const limits: Partial<Record<FaultKind, readonly number[]>> = {
  gpu_overheating: [warmMarginCelsius],
  gpu_memory_held: [gib(ownMemoryBytes)],
  gpu_driver_hung: [driverHungSeconds / 60],
  memory_low: [percent(exhaustedAvailableRatio), percent(lowAvailableRatio)],
  swap_low: [percent(nearlyFullRatio), percent(1 - tightMemoryRatio)],
  swapping: [thrashingPagesPerSecond, thrashingPagesPerSecond * zramFactor],
  memory_pressure: [percent(fullMemoryLimit)],
  disk_full: [percent(nearlyFull.ratio), gib(nearlyFull.bytes), percent(low.ratio), gib(low.bytes)],
  disk_filling: [soonSeconds / 3600],
  inodes_low: [percent(lowInodeRatio)],
  disk_hung: [hungSeconds],
  disk_slow: [slow.seconds, slow.requests],
  disk_pressure: [percent(fullIoLimit)],
  network_mount_down: [silentSeconds],
  port_errors: [
    percent(bad.errorRatio),
    bad.errors,
    percent(bad.dropRatio),
    bad.drops,
    leastReceived,
    manyErrors,
  ],
  port_flapping: [flapping.drops, 10],
  connections_low: [percent(scarce), percent(nearlyNone)],
  open_files_low: [percent(scarce), percent(nearlyNone)],
  card_unusable: [bootSeconds / 60],
  pcie_link_slow: [linksEverySeconds / 60],
  kernel_limit: [percent(nearRatio)],
  overloaded: [overwhelmedPerCore, 15],
  many_zombies: [manyZombies],
  container_runtime_down: [answerMs / 1000],
  clock_wrong: [HealthThresholds.CLOCK_OFFSET_SECONDS],
  kernel_crashed: [crashDays],
};

it.each(Object.entries(limits))("the words of %s name the limits of its check", (kind, numbers) => {
  const said = faultCatalog[kind as FaultKind].meaning.match(/\d+(?:[,.]\d+)*/g) ?? [];
  expect(said.map((number) => Number(number.replaceAll(",", "")))).toEqual(numbers);
});
