// biome-ignore-all format: the generator reads one check per line.
// biome-ignore-all assist/source/organizeImports: `pnpm run docs` adds each new check to this file.
import type { Check } from "@ringrift/probe-kit/internal";
import type { SystemHost } from "./system-host.ts";
import { bmcCheck } from "./bmc/bmc-probe.ts";
import { clockCheck } from "./host/clock-probe.ts";
import { containerRuntimeCheck } from "./host/container-runtime.ts";
import { cpuCheck } from "./host/cpu.ts";
import { diskIoCheck } from "./host/disk-io.ts";
import { disksCheck } from "./host/disks.ts";
import { infinibandCheck } from "./host/infiniband-probe.ts";
import { filesCheck, conntrackCheck } from "./host/kernel-limits.ts";
import { kernelCheck } from "./host/kernel-state.ts";
import { limitsCheck } from "./host/limits-probe.ts";
import { loadCheck } from "./host/load.ts";
import { memoryCheck } from "./host/memory.ts";
import { networkCheck } from "./host/network.ts";
import { pressureCheck } from "./host/pressure.ts";
import { processesCheck } from "./host/processes.ts";
import { servicesCheck } from "./host/services-probe.ts";
import { swapCheck } from "./host/swap.ts";
import { partsCheck } from "./parts/parts-probe.ts";
import { arraysCheck } from "./storage/arrays-probe.ts";
import { driveHealthCheck } from "./storage/drive-health-probe.ts";
import { networkMountsCheck } from "./storage/network-mounts-probe.ts";

/** In display order. You can reorder the lines. */
export const hostChecks: readonly Check<SystemHost>[] = [
  cpuCheck,
  loadCheck,
  memoryCheck,
  swapCheck,
  disksCheck,
  networkMountsCheck,
  diskIoCheck,
  arraysCheck,
  driveHealthCheck,
  networkCheck,
  infinibandCheck,
  partsCheck,
  bmcCheck,
  conntrackCheck,
  pressureCheck,
  processesCheck,
  filesCheck,
  limitsCheck,
  servicesCheck,
  containerRuntimeCheck,
  clockCheck,
  kernelCheck,
];
