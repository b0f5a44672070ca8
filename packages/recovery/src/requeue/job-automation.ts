// core: pure
import type { Alert } from "@ringrift/protocol";
import {
  type AlertAutomation,
  firingSeconds,
  type RequeueIntent,
  type RequeuePolicy,
} from "@ringrift/protocol/internal";
import { notice } from "./decide-requeue.ts";
import { intentRecord } from "./intent-steps.ts";
import type { WatchedJob } from "./watched-jobs.ts";

/** `unchanged`: the facts are briefly incomplete, so the last result still holds. Undefined: no policy applies. */
export type AutomationVerdict = AlertAutomation | "unchanged" | undefined;

export interface JobAutomationFacts {
  readonly mode: RequeuePolicy["mode"];
  readonly isPaused: boolean;
  /** The job's restart for this alert, once it has begun. */
  readonly intent: RequeueIntent | undefined;
  /** `suspected`: neither instrumentation nor a fatal GPU fault confirms it. `over`: the job has resumed or exited, or its nodes are unreachable. */
  readonly hang: "confirmed" | "suspected" | "over";
  readonly watched: WatchedJob | undefined;
  readonly graceSeconds: number;
  readonly leadsForSeconds: number;
  readonly nowSeconds: number;
  readonly wallSeconds: number;
}

/** Automation that has not decided after this time has declined. Receivers are notified within 90 s. */
const overdueSeconds = 70;
/** A page waits this long for a decided restart, whether a slow Slurm or a leader change delays it. */
const maxDelaySeconds = 180;
/** These are retried. */
const briefObstacles: readonly string[] = ["unsaved", "slow_scheduler"];
const handling = (text: string): AlertAutomation => ({ isHandling: true, text });
const notHandling = (text: string): AlertAutomation => ({ isHandling: false, text });
const planned = (text: string): AlertAutomation => ({ isHandling: true, isPlanned: true, text });

const paused = notHandling(notice("waiting", { reason: "paused" }).text);
const overdue = notHandling("The automatic job restart is overdue. Check whether Slurm is responding.");

/** What the automatic job restart does about the alert of a hung Slurm job. */
export function jobAutomation(alert: Alert, facts: JobAutomationFacts): AutomationVerdict {
  const { intent, hang, watched } = facts;
  if (intent !== undefined) return ofIntent(alert, intent, facts);
  if (facts.mode !== "act") return undefined;
  if (hang === "over") return "unchanged";
  if (hang === "suspected")
    return notHandling(
      "Not restarted while it runs: only instrumentation or a fatal GPU fault confirms a hang.",
    );
  const { decision, steadySince } = watched?.candidate.kind === "hang" ? watched : {};
  const seconds =
    steadySince === undefined
      ? Math.min(firingSeconds(alert), facts.leadsForSeconds)
      : facts.nowSeconds - steadySince;
  if (decision === "ignore")
    return notHandling("Not restarted: the job has not opted in, or Slurm is not running it.");
  if (
    typeof decision === "object" &&
    decision.state !== "scheduled" &&
    !briefObstacles.includes(decision.reason)
  )
    return notHandling(decision.text);
  if (facts.isPaused) return paused;
  if (decision === undefined)
    return seconds < overdueSeconds
      ? handling("Checking whether the job can be restarted automatically.")
      : overdue;
  const graceSeconds = watched?.candidate.fatal === "certain" ? 0 : facts.graceSeconds;
  if (seconds >= graceSeconds + maxDelaySeconds) return overdue;
  if (isLate(alert, facts))
    return notHandling("The automatic job restart is overdue, because its grace period has started again.");
  const minutes = Math.max(1, Math.ceil((graceSeconds - seconds) / 60));
  return planned(
    `The job will be restarted automatically within ${minutes} min, unless it resumes. To stop all automation: ringrift automation pause`,
  );
}

/** Each new leader starts the grace period again, but the alert keeps its age. */
function isLate(alert: Alert, { graceSeconds }: JobAutomationFacts): boolean {
  return firingSeconds(alert) >= graceSeconds + maxDelaySeconds;
}

/** A restart that Slurm has accepted continues during a pause. */
function ofIntent(alert: Alert, intent: RequeueIntent, facts: JobAutomationFacts): AutomationVerdict {
  const { isPaused, wallSeconds } = facts;
  const record = intentRecord(intent, wallSeconds);
  if (record !== null)
    return record.state === "stalled"
      ? notHandling(`The automatic job restart has stalled. ${record.text}`)
      : handling(record.text);
  if (wallSeconds - intent.at >= maxDelaySeconds || isLate(alert, facts)) return overdue;
  return isPaused ? paused : planned("The job is being restarted.");
}
