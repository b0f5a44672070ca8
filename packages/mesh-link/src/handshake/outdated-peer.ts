// core: pure
import { oldestFrameVersion, type PeerIdentity } from "@ringrift/protocol/internal";

/** The first release that speaks `oldestFrameVersion`. */
export const oldestRelease = "0.4.0";

/** Whether a peer with an incompatible version is too old, rather than too new. */
export function isOutdated({ version }: Pick<PeerIdentity, "version">): boolean {
  return version < oldestFrameVersion;
}
