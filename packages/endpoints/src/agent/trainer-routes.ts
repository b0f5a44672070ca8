import { placeIn, readReportText, type TrainerReport, trainerReportSchema } from "@ringrift/jobs/internal";
import type { Stages } from "@ringrift/pipeline";
import { type JobOwner, RingRiftError } from "@ringrift/protocol";
import { stageRecordedSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import { isFromHere } from "../access/authenticate.ts";
import { callers, hasRole } from "../access/authorize.ts";
import { callingUser } from "../calling-user.ts";
import type { EndpointsApp } from "../endpoints-app.ts";
import { routeAdder } from "../route.ts";

trainerReportSchema.register(z.globalRegistry, {
  id: "TrainerReport",
  description:
    "At least one field is required. `newestDataAt` is the timestamp of the newest training data. `job`, `rank` and `world` are also accepted inside `details`. Unknown fields are ignored.",
});

/** Who reports. */
export interface ReportCaller {
  /** Number of the user on this host; null where it is unknown. */
  readonly user: number | null;
  /** Root, or a caller with the API token: they may report for every job. */
  readonly isOperator: boolean;
}

export interface TrainerRouteParts {
  readonly stages: Pick<Stages, "record" | "recordProgress" | "definitionOf">;
  readonly token: string | null;
  /** Finds a job of the caller by id or name, or the only one that the caller has. Null for none. */
  readonly jobOf?: (caller: ReportCaller, job: string | null) => Promise<JobOwner | null>;
  /** Resolves a UID for the `users` of a stage. Null if it has no name. */
  readonly userName?: (uid: number) => Promise<string | null>;
  /** `ok`: whether the stage succeeded, where the report says so. */
  readonly onStageReport: (stage: string, ok: boolean | null) => void;
  readonly clock: { nowSeconds(): number; wallSeconds(): number };
}

export function addTrainerRoutes(app: EndpointsApp, parts: TrainerRouteParts): void {
  const { stages, jobOf = async () => null, userName = async () => null } = parts;
  const refused = { status: 400, title: "Report rejected", field: "stage" } as const;
  const addRoute = routeAdder(app, "agent", {
    STAGE_UNKNOWN: refused,
    STAGE_REPORT_INVALID: refused,
    STAGE_NOT_PERMITTED: { status: 403, title: "Stage not permitted for caller", field: "stage" },
    JOB_NOT_OWN: { status: 403, title: "Job not owned by caller", field: "job" },
  });
  addRoute("POST /v1/pipeline/:stage", {
    does: "Accepts a stage report. Without a token, local users update only their own job's progress, unless the stage lists them.",
    role: "operator",
    token: parts.token,
    byAnyUser: true,
    parameters: { stage: "Stage name, such as `training`." },
    body: trainerReportSchema,
    readBody: readReportText,
    answers: { 200: stageRecordedSchema },
    handle: async ({ stage, body }, context) => {
      const user = isFromHere(context) ? await callingUser(context.env.incoming.socket) : null;
      const caller = {
        user,
        isOperator: user === 0 || hasRole(callers.get(context)?.actor ?? null, "operator"),
      };
      const isPermitted = await mayReportStage(stage, caller);
      // A progress report must not fail, because the training script may not survive the error.
      if (!isPermitted && (body.step ?? body.loss ?? body.state) === undefined)
        throw new RingRiftError(`You are not permitted to report the result of stage "${stage}".`, {
          code: "STAGE_NOT_PERMITTED",
          nextStep:
            "Send a step to report your job's progress, or ask an operator to add you to the stage's users. See `ringrift manual pipeline`.",
        });
      const owner = await ownerOf(body, caller);
      const { nowSeconds, wallSeconds } = parts.clock;
      if (!isPermitted) {
        const recorded = owner !== null && stages.recordProgress(stage, body, nowSeconds(), owner);
        return { stage, recorded, scope: "job" as const };
      }
      stages.record(stage, inOwnTime(body, nowSeconds() - wallSeconds()), nowSeconds(), owner);
      parts.onStageReport(stage, body.success ?? null);
      return { stage, recorded: true, scope: "stage" as const };
    },
  });

  /** A stage alerts operators and can close the gate of the whole cluster. The agent's own user controls it anyway. */
  async function mayReportStage(stage: string, { user, isOperator }: ReportCaller): Promise<boolean> {
    const { users = [] } = stages.definitionOf(stage);
    if (isOperator || user === null) return isOperator;
    if (user === process.geteuid?.() || users.includes(String(user))) return true;
    const name = users.length === 0 ? null : await userName(user);
    // A number in the list is a UID, even if another account has it as its name.
    return name !== null && !/^\d+$/.test(name) && users.includes(name);
  }

  /** @throws RingRiftError `JOB_NOT_OWN` for a job in which the caller has no process */
  async function ownerOf(report: TrainerReport, caller: ReportCaller): Promise<JobOwner | null> {
    const { job } = placeIn(report);
    const owner = job === null ? null : await jobOf(caller, job);
    if (owner !== null) return owner;
    // In `details` it may be a name that only the trainer's author knows.
    if (job !== null && report.job !== undefined)
      throw new RingRiftError(`You do not own a process of job "${job}" on this node.`, {
        code: "JOB_NOT_OWN",
        nextStep: "Send the ID of your own job, such as SLURM_JOB_ID, or omit job.",
      });
    return jobOf(caller, null);
  }
}

/** A trainer goes by the host's clock, which may have been set right since the agent started. */
function inOwnTime(report: TrainerReport, behindSeconds: number): TrainerReport {
  const { newestDataAt } = report;
  return newestDataAt === undefined ? report : { ...report, newestDataAt: newestDataAt + behindSeconds };
}
