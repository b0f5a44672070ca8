// core: pure

import type { EventOccurrence } from "@ringrift/protocol";
import { decodeResolution, durationText, jobText, manualRepairMark } from "@ringrift/protocol/internal";
import { hangText, jobEndText } from "../jobs/progress-text.ts";
import { schedulerNames, withoutRepairMark } from "../nodes/drain-text.ts";
import { repairStepLabels, validationText } from "../nodes/maintenance-text.ts";
import { pauseReasonText } from "../pause-reason.ts";
import { stateText } from "../state-text.ts";

/** The display name of an event. Users know coordinators as daemons. */
export function eventTitle(name: string): string {
  return name.replace(/^COORDINATOR_/, "DAEMON_");
}

/**
 * Describes an event.
 *
 * @param timeText Formats a Unix timestamp in the reader's time zone.
 * @param cause The `cause` of a listed event.
 */
export function occurrenceText(
  { name, data }: EventOccurrence,
  timeText: (seconds: number) => string,
  cause?: string,
): string {
  switch (name) {
    case "HEALTH_CHECK_PASSED":
    case "HEALTH_CHECK_FAILED":
      return withReason(transitionText(stateText(data.previous), stateText(data.state)), data.reason);
    case "NODE_SUSPECT":
    case "NODE_DOWN":
    case "NODE_UP":
    case "NODE_LEFT":
    case "UNEXPECTED_REBOOT":
    case "REBOOT_CAUSE":
    case "NODE_RETIRED":
    case "NODE_UNRETIRED":
    case "NODE_FORGOTTEN":
    case "NODE_PARTS_ACCEPTED":
      return data.reason;
    case "NODE_RECOVERED":
      return `recovered after ${durationText(data.durationSeconds)}`;
    case "NODE_DRAINED":
      return withReason(
        `was drained in ${schedulerNames[data.scheduler]}${purposeText(data.reason)}`,
        withoutRepairMark(data.reason),
      );
    case "RECOVERY_STARTED":
      return withReason(
        `was drained in ${schedulerNames[data.scheduler]} by RingRift Health (alert ${data.alertId})`,
        data.reason,
      );
    case "NODE_UNDRAINED":
      return withReason(
        `returned to service in ${schedulerNames[data.scheduler]}`,
        withoutRepairMark(data.reason),
      );
    case "RECOVERY_FINISHED":
      return withReason(
        `returned to service in ${schedulerNames[data.scheduler]} after ${durationText(data.durationSeconds)}`,
        withoutRepairMark(data.reason),
      );
    case "NODE_EMPTY":
      return `is drained and has no running jobs. ${data.action}`;
    case "RECOVERY_ADVISED":
      return data.command === null ? data.reason : `${data.reason} To drain it: ${data.command}`;
    case "REPAIR_STEP":
      return withReason(`repair step "${repairStepLabels[data.step]}" ${data.state}`, data.detail);
    case "VALIDATION_FINISHED":
      return `validation finished. ${validationText(data)}`;
    case "ALERT_FIRING":
      return `${data.severity}: ${data.summary} (alert ${data.alertId})`;
    case "ALERT_RESOLVED": {
      const { resolution, resolutionReason } = decodeResolution(data.reason);
      return `${resolution}: ${data.summary} (alert ${data.alertId}), lasted ${durationText(data.durationSeconds)}${data.reason === undefined ? "" : `. ${resolutionReason}`}`;
    }
    case "ALERT_ACKNOWLEDGED":
      return withReason(
        `${data.by || "an operator"} acknowledged alert ${data.alertId}: ${data.summary}`,
        data.reason,
      );
    case "ALERTS_SILENCED":
      return withReason(
        `${data.by || "an operator"} silenced ${data.what} until ${timeText(data.until)}`,
        data.reason,
      );
    case "MASS_FAILURE_HELD":
      return `${data.suspects} of ${data.agents} agents stopped responding simultaneously; down detection is suspended`;
    case "MASS_FAILURE_OVER":
      return `resolved, lasted ${durationText(data.heldSeconds)}`;
    case "LEADER_ELECTED":
      return `elected leader in term ${data.term}`;
    case "LEADER_LOST":
      return data.reason;
    case "QUORUM_LOST":
    case "QUORUM_RESTORED":
      // With etcd the numbers are not a count of servers, and the event does not name the backend.
      if (data.need === 1) return `election backend ${data.have === 0 ? "unavailable" : "available"}`;
      return `servers connected: ${data.have} (${data.need} required)`;
    case "COORDINATOR_HEALTHY":
    case "COORDINATOR_UNHEALTHY":
    case "DAEMON_STARTED":
    case "DAEMON_STOPPED":
    case "DAEMON_FAILED":
    case "DAEMON_DEGRADED":
      return `${data.daemon}: ${data.reason}`;
    case "GPU_ERROR":
      return data.reason.includes(data.gpu) ? data.reason : `${data.reason} (GPU ${data.gpu})`;
    case "GPU_INVENTORY":
      return `GPU serial numbers: ${data.gpus.map(({ serial }) => serial ?? "unknown").join(", ")}`;
    case "JOB_ENDED":
    case "JOB_OUTCOME":
      // The job may still be running on other nodes.
      return withReason(
        `${data.ranks} ${data.ranks === 1 ? "rank" : "ranks"} of ${jobText(data.job)} ${data.failed === true || cause !== undefined ? "failed" : "exited"}`,
        cause ?? jobEndText(data),
      );
    case "JOB_REQUEUE":
      return `${jobText(data.job)}: ${[data.cause, data.text].filter(Boolean).join(". ")}`;
    case "JOB_HUNG":
      return `${jobText(data.job)} is stuck: ${hangText(data)}`;
    case "JOB_MAY_BE_STUCK":
      return `${jobText(data.job)} may be stuck: its GPUs are busy at low power`;
    case "JOB_RESUMED":
      return `${jobText(data.job)} resumed after a hang`;
    case "CIRCUIT_OPENED":
    case "CIRCUIT_CLOSED":
      return `circuit breaker ${data.circuit}: ${data.reason}`;
    case "PIPELINE_PAUSED":
      return `training gate closed: ${data.reasons.map((reason) => pauseReasonText(reason, null)).join(", ")}`;
    case "PIPELINE_RESUMED":
      return "training gate reopened";
    case "PIPELINE_STAGE_OVERDUE":
      return `${data.stage}: ${data.reason}`;
  }
}

function purposeText(drainReason: string): string {
  return drainReason.startsWith(manualRepairMark) ? " for a manual repair" : "";
}

function transitionText(before: string, after: string): string {
  return before === after ? `still ${after}` : `${after}, was ${before}`;
}

function withReason(text: string, reason: string): string {
  return reason === "" ? text : `${text}: ${reason}`;
}
