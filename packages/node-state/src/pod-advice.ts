// core: pure

import type { OpenFault } from "@ringrift/protocol";
import { advise, type Remedy, withNodeName, withRemedy } from "@ringrift/protocol/internal";

const findPod = advise.task(
  "Find the agent's pod:",
  "kubectl get pods -A -l app.kubernetes.io/name=ringrift --field-selector spec.nodeName=NODE",
);
const absentAgent: Remedy = [
  findPod,
  advise.task("Check its events and logs."),
  advise.note("If the node was permanently removed: ringrift forget NODE"),
];
const remedies: ReadonlyMap<string, Remedy> = new Map([
  ["agent_stopped", absentAgent],
  ["node_not_back", absentAgent],
  [
    "agent_refused",
    [
      findPod,
      advise.task(
        "Its key or certificate, cluster ID, version and clock must be compatible with the servers. Fix the mismatch, then delete the pod to restart it.",
      ),
    ],
  ],
]);

/** The fault with a remedy for Kubernetes, if its own is for systemd or a package. */
export function withPodAdvice(fault: OpenFault, node: string): OpenFault {
  const remedy = remedies.get(fault.kind);
  return remedy === undefined ? fault : withNodeName(withRemedy(fault, remedy), node);
}
