// biome-ignore-all format: the generator reads one check per line.
// biome-ignore-all assist/source/organizeImports: `pnpm run docs` adds each new check to this file.
import type { Check } from "@ringrift/probe-kit/internal";
import type { LogHost } from "./log-host.ts";
import { xidCheck, kernelLogCheck } from "./kernel-log-checks.ts";

/** In display order. You can reorder the lines. */
export const kernelLogChecks: readonly Check<LogHost>[] = [
  xidCheck,
  kernelLogCheck,
];
