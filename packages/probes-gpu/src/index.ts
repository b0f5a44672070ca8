export type { GpuOptions } from "./nvidia/gpu-host.ts";
