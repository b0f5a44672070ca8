// core: pure
import { oldestFrameVersion, type PeerIdentity } from "@ringrift/protocol/internal";

/** Whether a peer with an incompatible version is too old, rather than too new. */
export function isOutdated({ version }: Pick<PeerIdentity, "version">): boolean {
  return version < oldestFrameVersion;
}
