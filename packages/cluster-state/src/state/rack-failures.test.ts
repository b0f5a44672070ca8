import { ServiceStates } from "@ringrift/alerts/internal";
import { createFault, type FaultKind, faultCatalog, type NodeHealth } from "@ringrift/protocol";
import { isShareable } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { LeaderState } from "./leader-state.ts";

/** The default check interval, and failures that are 4 s apart. */
const lagSeconds = 34;

/** The kinds of all notifications that open. One node of the rack notices the fault long before the others. */
function notifiedKinds(kind: FaultKind, size: number, hasLabels: boolean): string[] {
  const { looks = 2, lookAgainSeconds = 30 } = faultCatalog[kind];
  const fault = createFault(kind, kind.startsWith("port_") ? "port:mlx5_0/1" : "node", "failed");
  const state = new LeaderState();
  const kinds = new Map<string, string>();
  for (let now = 1; now < (fault.alertAfterSeconds ?? 0) + 200; now += 1) {
    const nodes = Array.from({ length: size + 20 }, (_, index) => {
      const ageSeconds = now - (index === 0 ? 1 : 1 + lagSeconds);
      const severity = ageSeconds < (looks - 1) * lookAgainSeconds ? "info" : fault.severity;
      return {
        id: `gpu-${index}`,
        role: "agent",
        link: "alive",
        state: "healthy",
        labels: hasLabels ? { rack: index < size ? "r1" : "r2" } : {},
        faults: index < size && ageSeconds >= 0 ? [{ ...fault, severity, ageSeconds }] : [],
        pendingChecks: [],
        gpus: null,
        expectedGpus: 8,
      } as unknown as NodeHealth;
    });
    const facts = {
      nodes,
      clusterFaults: [],
      isSettled: true,
      receivers: [],
      service: new ServiceStates({ drains: [] }),
      acknowledgedAt: () => undefined,
      handled: () => new Set<string>(),
    };
    state.step({ ...facts, wallMs: now * 1000 }, now);
    for (const { id, kind, nodes } of state.notifications)
      if (!kinds.has(id)) kinds.set(id, nodes === 0 ? kind : `${kind} on ${nodes}`);
  }
  return [...kinds.values()];
}

const kinds = Object.keys(faultCatalog).filter(isShareable) as FaultKind[];

it.each(kinds.flatMap((kind) => [3, 8, 18].map((size) => [kind, size] as const)))(
  "%s in a rack of %i nodes opens one notification, with or without labels",
  (kind, size) => {
    expect(notifiedKinds(kind, size, true)).toEqual(["shared_fault"]);
    expect(notifiedKinds(kind, size, false)).toEqual([`${kind} on ${size}`]);
  },
);
