// core: pure
import type { OpenFault } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";

/** The fault of a node with advice for Kubernetes, where its own is for systemd or a package. */
export function withPodAdvice(fault: OpenFault, node: string): OpenFault {
  const find = `Find the agent's pod: \`kubectl get pods -A -l app.kubernetes.io/name=ringrift --field-selector spec.nodeName=${shellWord(node)}\`.`;
  switch (fault.kind) {
    case "agent_stopped":
    case "node_not_back":
      return {
        ...fault,
        action: `${find} Check its events and logs. If the node was permanently removed: ringrift forget ${shellWord(node)}`,
      };
    case "agent_refused":
      return {
        ...fault,
        action: `${find} Its key or certificate, cluster ID, version and clock must be compatible with the servers. Fix the mismatch, then delete the pod to restart it.`,
      };
    default:
      return fault;
  }
}
