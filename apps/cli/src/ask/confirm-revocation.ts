import { RingRiftError } from "@ringrift/protocol";
import type { RevocationAnswer } from "@ringrift/protocol/internal";

const maxAttempts = 3;

/**
 * Sends a revocation change, and repeats it if a leader change left its outcome unknown. These changes are idempotent.
 *
 * @param wasRevoked The node's state before the command.
 */
export async function confirmRevocation(
  node: string,
  wasRevoked: boolean,
  send: () => Promise<RevocationAnswer>,
): Promise<RevocationAnswer> {
  let unconfirmed: unknown;
  for (let attempt = 0; attempt < maxAttempts; attempt += 1)
    try {
      return await send();
    } catch (error) {
      const code = error instanceof RingRiftError ? error.cause : null;
      if (code === "NOT_REVOKED" && wasRevoked && unconfirmed !== undefined)
        return {
          schema: "ringrift.revocation/1",
          node,
          revoked: null,
          changed: true,
          rotationRequired: false,
        };
      // A later error may say that nothing was changed, which is not known for the earlier attempt.
      if (code !== "NOT_AGREED") throw unconfirmed ?? error;
      unconfirmed = error;
    }
  throw unconfirmed;
}
