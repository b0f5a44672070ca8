import type { FaultRule } from "../fault-rule.ts";
import { amdgpuRules } from "./amdgpu.ts";
import { intelRules } from "./intel.ts";
import { nvidiaGspRules } from "./nvidia-gsp.ts";
import { nvidiaModuleRules } from "./nvidia-modules.ts";
import { nvidiaStartRules } from "./nvidia-start.ts";
import { nvlinkRules } from "./nvlink.ts";

/**
 * What drivers of GPUs write without the number of an error. Rules of one name have one kind and
 * part, and all but the first give their summary in `words`.
 */
export const gpuDriverRules: readonly FaultRule[] = [
  ...nvidiaStartRules,
  ...nvidiaModuleRules,
  ...nvidiaGspRules,
  ...nvlinkRules,
  ...amdgpuRules,
  ...intelRules,
];
