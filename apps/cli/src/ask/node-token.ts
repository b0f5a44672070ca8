import type { CliConfig } from "@ringrift/config";
import { loadCredentials } from "@ringrift/mesh";
import { nodeToken } from "@ringrift/mesh/internal";

/** The read-only token that this node derives from its key. Null if the user cannot read the key. */
export function ownNodeToken({
  meshKeyFile,
  nodeId,
}: Pick<CliConfig, "meshKeyFile" | "nodeId">): string | null {
  const { RINGRIFT_MESH_KEY_FILE: keyFile = meshKeyFile, RINGRIFT_NODE_ID: id = nodeId } = process.env;
  try {
    const { keyring } = loadCredentials({ keyFile, tls: null });
    return keyring === null ? null : nodeToken(keyring, id, Date.now());
  } catch {
    return null;
  }
}
