// biome-ignore-all format: the generator reads one check per line.
// biome-ignore-all assist/source/organizeImports: `pnpm run docs` adds each new check to this file.
import type { Check } from "@ringrift/probe-kit/internal";
import type { GpuHost } from "./gpu-host.ts";
import { gpuMemoryCheck } from "./nvidia/gpu-memory-probe.ts";
import { gpuPresenceCheck } from "./nvidia/gpu-presence.ts";
import { gpuCheck } from "./nvidia/gpu-probe.ts";

/** In display order. You can reorder the lines. */
export const gpuChecks: readonly Check<GpuHost>[] = [
  gpuCheck,
  gpuPresenceCheck,
  gpuMemoryCheck,
];
