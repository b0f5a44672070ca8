// core: pure
import { RingRiftError, type Shape } from "@ringrift/protocol";
import { type Loss, maskJobError } from "@ringrift/protocol/internal";
import { z } from "zod";

const maxDetails = 50;
const place = z.union([z.string().max(200), z.number()]).optional();
/** What Python and others write for a number that is none. */
const noNumber = /^([+-]?)(?:(nan)|inf(?:inity)?)$/i;

export const trainerReportSchema = z
  .looseObject({
    step: z.number().min(0).optional(),
    /** `NaN` and `Infinity` are taken with and without quotes. */
    loss: z.union([z.number(), z.string().regex(noNumber)]).optional(),
    success: z.boolean().optional(),
    /** Seconds since 1970, by the content's time and not the file's. */
    newestDataAt: z.number().min(0).optional(),
    state: z.string().max(100).optional(),
    job: place.describe("Job ID or name. Needed if the user has several jobs on the node."),
    rank: place.describe("Zero-based rank of the process."),
    world: place.describe("World size: the total number of ranks."),
    details: z
      .record(z.string().max(100), z.unknown())
      .refine((details) => Object.keys(details).length <= maxDetails, `at most ${maxDetails} entries`)
      .optional(),
  })
  .refine(
    (report) => Object.keys(report).length > 0,
    "expected at least one of step, loss, success, newestDataAt, state or details",
  );
/** What a trainer reports about its stage. */
export interface TrainerReport extends Shape<typeof trainerReportSchema> {}

export function invalidReport(field: string, why: string): RingRiftError {
  return new RingRiftError(`Invalid stage report (${field}): ${why}.`, {
    code: "STAGE_REPORT_INVALID",
    nextStep: "Send any of step, loss, success, newestDataAt (Unix timestamp), state and details, as JSON.",
  });
}

/**
 * Reads a report as trainers send it: Python and printf write NaN and infinity without quotes, and fields
 * without a value as null.
 *
 * @throws SyntaxError for what is no JSON even so
 */
export function readReportText(text: string): unknown {
  // Whole texts are matched too, so that a word within one stays as it is.
  const quoted = text.replace(/"(?:[^"\\]|\\.)*"?|[+-]?(?:nan|inf(?:inity)?)/gis, (part) =>
    part.startsWith('"') ? part : `"${part}"`,
  );
  const value: unknown = JSON.parse(quoted);
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).filter(([, one]) => one !== null));
}

/** The loss as it is sent on; null where the report has none. */
export function lossIn({ loss }: TrainerReport): Loss | null {
  if (typeof loss !== "string") return loss ?? null;
  const [, sign, nan] = noNumber.exec(loss) ?? [];
  return nan !== undefined ? "NaN" : sign === "-" ? "-Infinity" : "Infinity";
}

const maxFailureLength = 300;

/** What went wrong, where the report says it, with credentials masked. */
export function failureIn(report: TrainerReport): string {
  const { error, message, reason, state } = { ...report.details, ...report };
  const text = [error, message, reason, state].find((one) => typeof one === "string" && one !== "");
  return maskJobError(String(text ?? "")).slice(0, maxFailureLength);
}

/** What a report says of its place, at its top or in `details`. */
export interface ReportPlace {
  readonly job: string | null;
  readonly rank: number | null;
  readonly world: number | null;
}

export function placeIn(report: TrainerReport): ReportPlace {
  const { job, rank, world } = { ...report.details, ...report };
  return { job: textOf(job), rank: countOf(rank, 0), world: countOf(world, 1) };
}

function textOf(value: unknown): string | null {
  return (typeof value === "string" && value !== "") || typeof value === "number" ? String(value) : null;
}

/** From the environment it comes as a text. Without a run, some libraries say -1. */
function countOf(value: unknown, least: number): number | null {
  const count = value === "" || value === null ? Number.NaN : Number(value);
  return Number.isSafeInteger(count) && count >= least ? count : null;
}
