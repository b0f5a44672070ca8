import { probeOf } from "./check.ts";
import { checks } from "./checks.ts";
import { createHost } from "./host.ts";
import { recheckedProbe } from "./parts/rechecked-probe.ts";
import type { Probe, ProbeOptions } from "./probe.ts";

/** Every probe of this host, in the order for people. Each keeps its own memory between runs. */
export function createProbes(options: ProbeOptions): Probe[] {
  const host = createHost(options);
  return checks.map((check) => {
    const probe = {
      ...probeOf(check, host, host.coverage),
      timeoutSeconds: check.timeoutSeconds * host.timeoutScale,
    };
    return check.comparesParts === true ? recheckedProbe(probe, host.parts) : probe;
  });
}
