import type { Probe } from "@ringrift/probe-kit";
import { startChecks } from "@ringrift/probe-kit/internal";
import { createAgentHost, type ProbeOptions } from "./agent-host.ts";
import { checks } from "./checks.ts";

/** Every probe of this host, in the order for people. Each keeps its own memory between runs. */
export function createProbes(options: Partial<ProbeOptions> = {}): Probe[] {
  return startChecks(checks, createAgentHost(options));
}
