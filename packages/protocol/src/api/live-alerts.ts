import { z } from "zod";
import type { Shape } from "../shape.ts";
import { alertRowSchema } from "./alerts.ts";
import { pageHeadline } from "./answer.ts";
import { liveNeedSchema } from "./live.ts";

export const liveAlertsSchema = z
  .object({
    headline: pageHeadline,
    cards: z.array(liveNeedSchema).describe("Open alerts grouped by cause, most severe first."),
    moreCards: z.number().describe("Number of omitted groups."),
    pending: z.array(alertRowSchema).describe("Pending alerts, soonest to fire first."),
    morePending: z.number(),
  })
  .meta({ id: "LiveAlerts", description: "Data for the dashboard's Alerts page." });
export interface LiveAlerts extends Shape<typeof liveAlertsSchema> {}
