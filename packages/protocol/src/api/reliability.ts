import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";
import { usageNoteSchema } from "./usage.ts";

const estimate = (description: string): z.ZodNullable<z.ZodNumber> =>
  z.number().nullable().describe(`${description} Null with too little data.`);

const figures = z
  .object({
    gpuHours: z.object({
      inService: z.number().describe("All usage classes except `unavailable` and `unknown`."),
      down: z.number().describe("Unavailable because of a fault."),
      planned: z.number().describe("Unavailable because of planned work."),
      unmonitored: z.number().describe("The usage class `unknown`."),
    }),
    nodeDays: z.number().describe("`inService` in node-days."),
    availability: estimate("`inService` divided by the sum of `inService` and `down`."),
    faults: z.int().describe("Unplanned node outages that began in the period."),
    faultyNodes: z.int().describe("Number of nodes that had them."),
    faultsPer1000NodeDays: estimate("`faults` per 1,000 `nodeDays`."),
    mtbfSeconds: estimate("Mean time between failures of one node: `nodeDays` per fault."),
    returns: z.int().describe("Unplanned outages that ended in the period and have a known duration."),
    medianReturnSeconds: estimate("Median duration of `returns`."),
    meanReturnSeconds: estimate("Mean duration of `returns`."),
    automaticReturns: z.int().describe("The `returns` that an automatic repair completed."),
    automaticShare: estimate("`automaticReturns` divided by `returns`."),
    interruptions: z
      .int()
      .describe("Job attempts that failed with the verdict `node`, `network` or `storage`."),
  })
  .meta({ id: "ReliabilityFigures" });
export interface ReliabilityFigures extends Shape<typeof figures> {}

const period = figures
  .extend({
    from: z.number().describe("Start of the recorded time, rounded as in `GET /v1/usage`."),
    to: z.number().describe("End of the recorded time."),
    plannedOutages: z.int(),
    undiagnosedFailures: z.int().describe("Job attempts that failed with the verdict `unknown`."),
    restartSample: z.int().describe("The `interruptions` of which it is known whether they were restarted."),
    restarts: z.int().describe("Those that an automatic job restart followed."),
    otherRestarts: z.int().describe("Automatic job restarts after hangs and failures with other verdicts."),
    restartShare: estimate("`restarts` divided by `restartSample`."),
  })
  .meta({ id: "ReliabilityPeriod" });
export interface ReliabilityPeriod extends Shape<typeof period> {}

const row = figures.extend({ name: z.string() }).meta({ id: "ReliabilityRow" });
export interface ReliabilityRow extends Shape<typeof row> {}

const breakdown = z
  .object({
    rows: z.array(row).describe("Most faults first."),
    omittedRows: z.int().describe("Number of rows beyond `limit`."),
    otherInterruptions: z.int().describe("Interruptions that belong to no row, such as network failures."),
  })
  .meta({ id: "ReliabilityBreakdown" });
export interface ReliabilityBreakdown extends Shape<typeof breakdown> {}

export const reliabilitySchema = answer("Reliability", "ringrift.reliability/1", {
  current: period.nullable().describe("Null if nothing was recorded."),
  previous: period.nullable().describe("The preceding period of equal length, or as many calendar months."),
  openOutages: z.int().nullable().describe("Nodes that still have a fault. Null unless the period ends now."),
  by: z
    .object({ fault: breakdown, rack: breakdown, model: breakdown, node: breakdown })
    .describe(
      "A fault's row has only its own `down` time, and the cluster's `inService` and `nodeDays`. Only nodes with faults, downtime or interruptions are listed.",
    ),
  stepSeconds: z.number().describe("Width of one point of `series`: an hour, a UTC day or 7 days."),
  series: z
    .array(z.object({ at: z.number(), availability: z.number().nullable(), faults: z.int().nullable() }))
    .describe("Both values are null for a step without monitored time."),
  notes: z.array(usageNoteSchema).describe("Limitations of this data."),
  timestamp: z.number(),
});
/** The response of `GET /v1/usage/reliability`. */
export interface Reliability extends Shape<typeof reliabilitySchema> {}
