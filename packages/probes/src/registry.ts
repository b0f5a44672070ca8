import { createAgentHost, type ProbeOptions } from "./agent-host.ts";
import { checks } from "./checks.ts";
import { startChecks } from "./host.ts";
import type { Probe } from "./probe.ts";

/** Every probe of this host, in the order for people. Each keeps its own memory between runs. */
export function createProbes(options: ProbeOptions): Probe[] {
  return startChecks(checks, createAgentHost(options));
}
