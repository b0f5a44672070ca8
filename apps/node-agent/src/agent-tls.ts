import type { NodeAgentConfig } from "@ringrift/config";
import type { ListenOptions } from "@ringrift/endpoints";
import { loadKeyPair } from "@ringrift/mesh/internal";

/** The certificate for the agent's own port; null if none is configured. @throws MeshError `BAD_TLS` */
export function loadAgentTls({
  agentTlsCertFile,
  agentTlsKeyFile,
}: NodeAgentConfig): NonNullable<ListenOptions["tls"]> | null {
  if (agentTlsCertFile === null || agentTlsKeyFile === null) return null;
  return { ...loadKeyPair(agentTlsCertFile, agentTlsKeyFile, null), ca: "", isServerOnly: true };
}
