import { kernelLogChecks } from "@ringrift/kernel-log/internal";
import type { Check } from "@ringrift/probe-kit/internal";
import { gpuChecks } from "@ringrift/probes-gpu/internal";
import { hostChecks } from "@ringrift/probes-host/internal";
import type { AgentHost } from "./agent-host.ts";
import { machineCheck } from "./machine.ts";

/** All checks, in display order. */
export const checks: readonly Check<AgentHost>[] = [
  ...hostChecks,
  machineCheck,
  ...gpuChecks,
  ...kernelLogChecks,
];
