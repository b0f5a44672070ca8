import { z } from "zod";
import type { Shape } from "../shape.ts";

/** Each of these fits into one frame. */
export const maxListedBlocks = 2000;
export const usagePartLength = 128 * 1024;

const count = z.int().min(0);

export const blockVersionSchema = z.object({
  id: count,
  /** Seconds that a leader has observed. */
  observed: count,
  revision: count,
  /** Breaks the tie between two leaders. */
  nonce: count,
});
/** Identifies one copy of the usage totals of an hour or a day. */
export type BlockVersion = Shape<typeof blockVersionSchema>;

export const usageMessageSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("blocks"), blocks: z.array(blockVersionSchema).max(maxListedBlocks) }),
  /** `base` is the sender's own copy, and allows a response with only the changed rows. */
  z.object({ kind: z.literal("pull"), id: count, offset: count, base: blockVersionSchema.optional() }),
  /** `data` is a slice of the block as deflated JSON in Base64, or empty if the block no longer exists. */
  z.object({
    kind: z.literal("part"),
    id: count,
    offset: count,
    data: z.string().max(usagePartLength),
    isLast: z.boolean(),
  }),
]);
export type UsageMessage = Shape<typeof usageMessageSchema>;
