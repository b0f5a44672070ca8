import { z } from "zod";
import type { Shape } from "../shape.ts";

export const nodeStepSchema = z.object({
  node: z.string(),
  /** `declined`: nothing happens until an operator acts or a limit is lifted. */
  action: z
    .enum(["drain", "evidence", "reboot", "validate", "undrain", "wait", "declined"])
    .catch("declined"),
  /** What happens and why, in sentences. */
  reason: z.string(),
  /** The IDs of the alerts that an automatic repair is to resolve. */
  resolves: z.array(z.string()),
  /** The node is observed to be emptying, saving evidence, booting or running its validation. */
  isAdvancing: z.boolean().optional(),
  /** For how long the node may be idle before a page stops waiting, if that is longer than usual. */
  maxIdleSeconds: z.number().optional(),
  /** An operator has drained it or started its repair. */
  isTakenOver: z.boolean().optional(),
  /** Earlier repairs did not last, so another reboot is not advised. */
  hasRelapsed: z.boolean().optional(),
});
/** What automation does next with a node. */
export interface NodeStep extends Shape<typeof nodeStepSchema> {}
