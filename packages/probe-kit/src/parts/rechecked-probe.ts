import type { Probe } from "../probe.ts";
import type { HostParts } from "./host-parts.ts";

/** The check, which is outdated once an operator has accepted the parts of the host. */
export function recheckedProbe(probe: Probe, parts: HostParts): Probe {
  let judged = parts.acceptances;
  return {
    ...probe,
    isOutdated: () => judged !== parts.acceptances || probe.isOutdated?.() === true,
    run: (signal) => {
      judged = parts.acceptances;
      return probe.run(signal);
    },
  };
}
