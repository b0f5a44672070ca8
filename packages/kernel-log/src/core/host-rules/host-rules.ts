import type { FaultRule } from "../fault-rule.ts";
import { diskRules } from "./disks.ts";
import { fileSystemRules } from "./file-systems.ts";
import { iommuRules } from "./iommu.ts";
import { kernelErrorRules } from "./kernel-errors.ts";
import { limitRules } from "./limits.ts";
import { machineCheckRules } from "./machine-checks.ts";
import { memoryRules } from "./memory.ts";
import { networkCardRules } from "./network-cards.ts";
import { pcieRules } from "./pcie.ts";

/** In order: the first that fits is taken. Shapes are those of Linux 3.10 to 6.18. */
export const hostRules: readonly FaultRule[] = [
  ...memoryRules,
  ...fileSystemRules,
  ...diskRules,
  ...limitRules,
  ...kernelErrorRules,
  ...pcieRules,
  ...iommuRules,
  ...networkCardRules,
  ...machineCheckRules,
];
