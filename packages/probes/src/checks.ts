// biome-ignore-all assist/source/organizeImports: `pnpm run docs` adds each new check to this file.
import type { Check } from "@ringrift/probe-kit/internal";
import type { AgentHost } from "./agent-host.ts";
import {
  clockCheck,
  containerRuntimeCheck,
  cpuCheck,
  diskIoCheck,
  disksCheck,
  infinibandCheck,
  filesCheck,
  conntrackCheck,
  kernelCheck,
  limitsCheck,
  loadCheck,
  memoryCheck,
  networkCheck,
  pressureCheck,
  processesCheck,
  servicesCheck,
  swapCheck,
  partsCheck,
  arraysCheck,
  driveHealthCheck,
  networkMountsCheck,
} from "@ringrift/probes-host/internal";
import { machineCheck } from "./host/machine.ts";
import { xidCheck, kernelLogCheck } from "@ringrift/kernel-log/internal";
import { gpuMemoryCheck, gpuPresenceCheck, gpuCheck } from "@ringrift/probes-gpu/internal";

/** All checks, in the order in which people see them. You may move a line. */
export const checks: readonly Check<AgentHost>[] = [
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
  conntrackCheck,
  pressureCheck,
  processesCheck,
  filesCheck,
  limitsCheck,
  servicesCheck,
  containerRuntimeCheck,
  clockCheck,
  kernelCheck,
  machineCheck,
  gpuCheck,
  gpuPresenceCheck,
  gpuMemoryCheck,
  xidCheck,
  kernelLogCheck,
];
