// core: pure
import { type OpenFault, shellWord } from "@ringrift/protocol";

/** The fault of a node with advice for Kubernetes, where its own is for systemd or a package. */
export function withPodAdvice(fault: OpenFault, node: string): OpenFault {
  const find = `Find the agent's pod: \`kubectl get pods -A -l app.kubernetes.io/name=ringrift --field-selector spec.nodeName=${shellWord(node)}\`.`;
  switch (fault.kind) {
    case "agent_stopped":
    case "node_not_back":
      return {
        ...fault,
        action: `${find} Read its events and its log. If the node is gone for good: ringrift retire ${shellWord(node)}`,
      };
    case "agent_refused":
      return {
        ...fault,
        action: `${find} It needs the key or a valid certificate, the cluster id, the version and the time of the servers. Correct that, then delete the pod, so that it starts again.`,
      };
    default:
      return fault;
  }
}
