import { type EndpointsApp, routeAdder, wholeNumber } from "@ringrift/endpoints";
import { ExportStreams, pastSeconds, QueryError, streamBody } from "@ringrift/endpoints/internal";
import {
  type JobArray,
  reliabilitySchema,
  type UsageNote,
  usageGroupings,
  usageSchema,
} from "@ringrift/protocol/internal";
import {
  type ReliabilityQuery,
  reliabilityReport,
  type UsageQuery,
  type UsageStore,
  usageCsv,
  usageReport,
} from "@ringrift/usage/internal";
import { z } from "zod";

const defaultSeconds = 7 * 86_400;
const defaultReliabilitySeconds = 30 * 86_400;
const maxExportRows = 250_000;
const priceText = "expected a number from 0 to 1000000, such as 2.50";

const parameters = {
  from: pastSeconds.describe(
    "Start, as a Unix timestamp. Defaults to 7 days before `to`, or with `job`, to the oldest record.",
  ),
  to: pastSeconds.describe("End, as a Unix timestamp. Defaults to now."),
  by: z
    .enum(usageGroupings, "expected job, user, node or fault")
    .optional()
    .describe("Grouping of the rows."),
  job: z
    .string()
    .min(1, "expected a job ID")
    .optional()
    .describe("Cover only this job: its ID, array ID, array task ID or `kind:id`."),
  price: z
    .string()
    .regex(/^\d*\.?\d{1,20}$/, priceText)
    .transform(Number)
    .pipe(z.number(priceText).max(1_000_000, priceText))
    .optional()
    .describe("Price per GPU-hour. Defaults to the server's `gpuHourPrice`."),
};
const limit = wholeNumber(1, 1000).optional().describe("Maximum number of rows. Defaults to 100.");
type Given = { readonly [Name in keyof typeof parameters]: z.output<(typeof parameters)[Name]> };

export interface UsageRouteParts extends Pick<ReliabilityQuery, "price" | "hasNode" | "currentProfile"> {
  readonly store: UsageStore;
  readonly wallSeconds: () => number;
  readonly findArray: (id: string, signal: AbortSignal) => Promise<JobArray | undefined>;
  /** Why this server's copy can be incomplete. */
  readonly notes: () => readonly UsageNote[];
}

export function addUsageRoutes(app: EndpointsApp, parts: UsageRouteParts): void {
  const { store, hasNode, currentProfile } = parts;
  const addRoute = routeAdder(app, "cluster", {
    USAGE_EXPORT_TOO_LARGE: { status: 400, title: "Invalid query", field: "from" },
    USAGE_QUERY_TOO_LARGE: { status: 400, title: "Invalid query", field: "from" },
    default: { status: 503, title: "Usage unavailable" },
  });
  const streams = new ExportStreams();
  function queryOf(given: Partial<Given>, limit: number, signal: AbortSignal): UsageQuery {
    const now = parts.wallSeconds();
    const {
      by,
      job,
      price = parts.price,
      to = now,
      from = job === undefined ? Math.min(to, now) - defaultSeconds : 0,
    } = given;
    if (from >= to) throw new QueryError("from", "The start of the period must be before its end.");
    if (job !== undefined && (by ?? "job") !== "job")
      throw new QueryError("by", `One job's usage cannot be grouped by ${by}.`);
    return { from, to, now, by, job, price, limit, hasNode, signal };
  }
  const unavailable = "The usage database is currently unavailable.";
  addRoute("GET /v1/usage", {
    does: "Returns GPU-hours by class, the largest losses and repeat offenders.",
    role: "viewer",
    parameters: { ...parameters, limit },
    answers: { 200: usageSchema, 503: unavailable },
    handle: async (given, { req }) => {
      const report = await usageReport(store, queryOf(given, given.limit ?? 100, req.raw.signal));
      const { job = "" } = given;
      const isSingleJob = report.rows.some(
        (row) => row.job?.kind === "slurm" && row.job.arrayId === undefined,
      );
      const array =
        /^\d+$/.test(job) && !isSingleJob ? await parts.findArray(job, req.raw.signal) : undefined;
      return { ...report, ...(array && { array }), notes: [...report.notes, ...parts.notes()] };
    },
  });
  addRoute("GET /v1/usage/reliability", {
    does: "Returns availability, fault rates, times to return to service and job interruptions.",
    role: "viewer",
    parameters: {
      from: pastSeconds.describe("Start, as a Unix timestamp. Defaults to 30 days before `to`."),
      to: parameters.to,
      limit,
    },
    answers: { 200: reliabilitySchema, 503: unavailable },
    handle: async ({ from, to, limit = 100 }, { req }) => {
      const start = from ?? Math.min(to ?? Infinity, parts.wallSeconds()) - defaultReliabilitySeconds;
      const query = queryOf({ from: start, to }, limit, req.raw.signal);
      const report = await reliabilityReport(store, { ...query, currentProfile });
      return { ...report, notes: [...report.notes, ...parts.notes()] };
    },
  });
  addRoute("GET /v1/usage.csv", {
    does: "Exports GPU-hours as CSV.",
    role: "viewer",
    parameters,
    answers: {
      200: {
        meaning:
          "All rows of the grouping, or without one, the time series. The `RingRift-Period` header states the recorded period. `RingRift-Incomplete` is set if the server may lack records.",
        texts: ["text/csv"],
      },
      503: unavailable,
    },
    handle: async (given, context) => {
      const response = context.env?.outgoing;
      if (response !== undefined) streams.admit(response);
      const { from, to, chunks } = await usageCsv(
        store,
        queryOf(given, maxExportRows, context.req.raw.signal),
      );
      const period = [from, to].map((at) => new Date(at * 1000).toISOString().replace(/\.\d+/, ""));
      return context.body(streamBody(chunks, response), 200, {
        "content-type": "text/csv; charset=utf-8",
        "content-disposition": `attachment; filename="gpu-usage${given.by === undefined ? "" : `-by-${given.by}`}.csv"`,
        "ringrift-period": period.join("/"),
        ...(parts.notes().length > 0 && { "ringrift-incomplete": "true" }),
      });
    },
  });
}
