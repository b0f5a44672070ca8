import { z } from "zod";
import type { Shape } from "../shape.ts";
import { alertRowSchema } from "./alerts.ts";
import { pageHeadline } from "./answer.ts";
import { liveNeedSchema } from "./live.ts";

export const liveAlertsSchema = z
  .object({
    headline: pageHeadline,
    cards: z.array(liveNeedSchema).describe("One for each cause, with its open alerts; the worst first."),
    moreCards: z.number().describe("Further ones that are left out."),
    pending: z.array(alertRowSchema).describe("Faults that are no alerts yet; the next one first."),
    morePending: z.number(),
  })
  .meta({ id: "LiveAlerts", description: "The page of alerts." });
export interface LiveAlerts extends Shape<typeof liveAlertsSchema> {}
