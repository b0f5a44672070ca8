import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

/** What a node authenticated with. The order is part of the replicated state, so only append. */
export const credentialTypes = ["unknown", "node", "shared", "cluster", "certificate", "none"] as const;

/** The latest revocation of a node name. It outlives readmission, which keeps the revoked credentials invalid. */
export interface Revocation {
  /** Whole seconds since 1970. Also the generation of the node's later keys. */
  readonly at: number;
  /** Fingerprints of the keys and CAs that the revoked credentials can originate from. */
  readonly sources: readonly string[];
  readonly credential: (typeof credentialTypes)[number];
  /** False once the name has been readmitted. */
  readonly isBlocked: boolean;
}
/** By node ID. */
export type Revocations = ReadonlyMap<string, Revocation>;

export const revokedNodeSchema = z
  .object({
    id: z.string(),
    at: z.number().describe("Time of the revocation."),
    credential: z
      .string()
      .describe(
        "What the node last used: a `node`, `shared` or `cluster` key, a `certificate`, `none` or `unknown`.",
      ),
  })
  .meta({ id: "RevokedNode" });
export interface RevokedNode extends Shape<typeof revokedNodeSchema> {}

export const revocationAnswerSchema = answer("RevocationAnswer", "ringrift.revocation/1", {
  node: z.string(),
  revoked: revokedNodeSchema.nullable().describe("Null if the node is no longer revoked."),
  changed: z.boolean().describe("False if the node was already revoked."),
  rotationRequired: z.boolean().describe("True if the node may hold a key that is valid for other names."),
});
export interface RevocationAnswer extends Shape<typeof revocationAnswerSchema> {}
