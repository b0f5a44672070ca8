import { z } from "zod";
import type { Shape } from "../shape.ts";

/** Each completes "The BMC logged …". */
const causeTexts = {
  thermal_trip: "a thermal trip",
  memory_error: "an uncorrectable memory error",
  bus_error: "a fatal bus error",
  processor_error: "a processor error",
  kernel_panic: "a kernel panic",
  watchdog: "a watchdog reset",
  power_loss: "a power loss",
  power_supply: "a power supply fault",
} as const;
type CauseType = keyof typeof causeTexts;

/** The `bmc` check reports it as `details.rebootCause`. */
export const rebootCauseSchema = z.object({
  /** The boot that ended. */
  bootId: z.string().max(60),
  type: z.enum(Object.keys(causeTexts) as [CauseType, ...CauseType[]]),
  /** The line of the BMC's event log. */
  record: z.string().max(200),
});
export interface RebootCause extends Shape<typeof rebootCauseSchema> {}

export function rebootCauseText({ type, record }: RebootCause): string {
  return `The BMC logged ${causeTexts[type]} before the reboot (SEL record ${record}).`;
}
