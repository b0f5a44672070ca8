// core: pure
import type { Shape } from "@ringrift/protocol";
import { maintenanceSchema, type Validation } from "@ringrift/protocol/internal";
import { z } from "zod";
import type { HostActions } from "../host-actions.ts";

export const maintenanceRecordSchema = maintenanceSchema.omit({ isTestingLocally: true }).extend({
  version: z.literal(1),
  /** The summary of the last failed validation. Only a pass or an operator clears it. */
  failure: z.string().optional(),
  /** The failures that only the same kind of validation can clear. If absent, `failure` is one of the host's own tests. */
  retest: z.object({ host: z.string().optional(), fabric: z.string().optional() }).optional(),
});
export interface MaintenanceRecord extends Shape<typeof maintenanceRecordSchema> {}

export interface MaintenancePorts {
  readonly host: HostActions;
  readonly bootId: string | null;
  /** Monotonic. */
  readonly nowSeconds: () => number;
  readonly wallSeconds: () => number;
  readonly record: () => MaintenanceRecord;
  /** Applies a change at once. Resolves with null when it is on disk, or with the reason why it is not. */
  readonly update: (change: Partial<MaintenanceRecord>) => Promise<string | null>;
  readonly onFinished: (validation: Validation) => void;
}
