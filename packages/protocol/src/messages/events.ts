import { z } from "zod";
import { faultSeverities } from "../faults/fault-severity.ts";
import { RingRiftError } from "../health/errors.ts";
import { circuitStates, nodeStates } from "../health/health.ts";
import type { Shape } from "../shape.ts";
import { gpuInventorySchema } from "./gpu-inventory.ts";
import type { RecordedEvent } from "./history-message.ts";
import { jobHangSchema } from "./job-hang.ts";
import { jobEndedSchema, jobOutcomeSchema } from "./job-outcome.ts";
import { requeueRecordSchema } from "./job-requeue.ts";
import { gpuErrorSeverities } from "./node-report.ts";
import { repairStepSchema } from "./repair.ts";
import { schedulers } from "./scheduler-reading.ts";
import { validationSchema } from "./validation.ts";

const id = z.string().min(1).max(200);
const reason = z.string().max(1000);
const short = z.string().max(200);
const count = z.int().min(0);
const nodeEvent = z.strictObject({ nodeId: id, reason });
const checkEvent = nodeEvent.extend({ state: z.enum(nodeStates), previous: z.enum(nodeStates) });
const drainEvent = nodeEvent.extend({ scheduler: z.enum(schedulers) });
const daemonEvent = z.strictObject({ nodeId: id, daemon: id, reason });
const circuitEvent = z.strictObject({
  /** Where it is. */
  nodeId: id.optional(),
  circuit: id,
  state: z.enum(circuitStates),
  critical: z.boolean(),
  reason,
});
const quorumEvent = z.strictObject({ have: count, need: count });
/** The whole alert, so that the past ones can be listed by their events. */
const alertEvent = z.strictObject({
  alertId: id,
  /** Absent for an alert of the cluster. */
  nodeId: id.optional(),
  kind: id,
  subject: z.string().min(1).max(300),
  severity: z.enum(faultSeverities),
  summary: reason,
  action: reason,
  /** From the beginning of the fault until now, or until its end. */
  durationSeconds: z.number().min(0),
  /** How often the fault has come back. */
  returns: count,
  explainedBy: id.optional(),
  /** The resolution, as `encodeResolution` writes it. */
  reason: reason.optional(),
});
const pipelineEvent = z.strictObject({ reasons: z.array(reason).max(100) });

/**
 * One schema per event, enforced where the event is emitted. Version 0.4.0 cannot read an event with an extra field
 * if its schema is strict, so those keep their shape.
 */
export const eventSchemas = {
  HEALTH_CHECK_PASSED: checkEvent,
  HEALTH_CHECK_FAILED: checkEvent,
  COORDINATOR_HEALTHY: daemonEvent,
  COORDINATOR_UNHEALTHY: daemonEvent,
  NODE_SUSPECT: nodeEvent,
  NODE_DOWN: nodeEvent,
  NODE_UP: nodeEvent,
  NODE_LEFT: nodeEvent,
  /** The boot ID changed without a clean agent exit or a repair's reboot request. */
  UNEXPECTED_REBOOT: nodeEvent.extend({
    bootId: short,
    /** False if the node went down while the server was not running, so that it may have missed a clean exit. */
    wasObserved: z.boolean(),
  }),
  /** The BMC's event log explains the `UNEXPECTED_REBOOT` with this `bootId`, which does not wait for the BMC. */
  REBOOT_CAUSE: nodeEvent.extend({ bootId: short, cause: short }),
  /** An operator took the node out of every count, with this reason. */
  NODE_RETIRED: nodeEvent,
  /** The node counts again; `reason` says what for it had been retired. */
  NODE_UNRETIRED: nodeEvent,
  /** The node left permanently and is no longer listed. It rejoins if its agent connects again. */
  NODE_FORGOTTEN: nodeEvent,
  /** An operator accepted the parts that the node has now. What is missing or differs is no fault any more. */
  NODE_PARTS_ACCEPTED: nodeEvent,
  /** The node takes work again; `durationSeconds` is how long it took none. */
  NODE_RECOVERED: nodeEvent.extend({ durationSeconds: z.number().min(0) }),
  /** A person drained the node in its job scheduler. */
  NODE_DRAINED: drainEvent,
  /** It gets new jobs again, by a person's decision. */
  NODE_UNDRAINED: drainEvent,
  /** A drained node on which no job runs any more. Programs of users can repair it now, as `action` says. */
  NODE_EMPTY: drainEvent.extend({ action: reason }),
  /** A node with a fault was not drained, and why. `command` drains it. */
  RECOVERY_ADVISED: nodeEvent.extend({ command: reason.nullable() }),
  /** A node was drained because of a fault, without a person. */
  RECOVERY_STARTED: drainEvent.extend({ alertId: id }),
  /** Such a node gets new jobs again. */
  RECOVERY_FINISHED: drainEvent.extend({ alertId: id, durationSeconds: z.number().min(0) }),
  /** A step of an automatic repair changed its state. */
  REPAIR_STEP: repairStepSchema.omit({ at: true }).extend({ nodeId: id, alertId: id }),
  VALIDATION_FINISHED: validationSchema.omit({ fabric: true }).extend({ nodeId: id }),
  ALERT_FIRING: alertEvent,
  ALERT_RESOLVED: alertEvent,
  /** An operator takes care of it. */
  ALERT_ACKNOWLEDGED: z.strictObject({
    alertId: id,
    nodeId: id.optional(),
    summary: reason,
    by: reason,
    reason,
  }),
  /** An operator does not want to hear of some alerts until a time (seconds since 1970). */
  ALERTS_SILENCED: z.strictObject({
    silenceId: id,
    nodeId: id.optional(),
    what: reason,
    by: reason,
    reason,
    until: z.number(),
  }),
  /** Many agents became suspect at once. None is declared down until `MASS_FAILURE_OVER`. */
  MASS_FAILURE_HELD: z.strictObject({ suspects: count, agents: count }),
  MASS_FAILURE_OVER: z.strictObject({ heldSeconds: z.number().min(0) }),
  LEADER_ELECTED: z.strictObject({ leaderId: id, term: count }),
  LEADER_LOST: z.strictObject({ leaderId: id, reason }),
  QUORUM_LOST: quorumEvent,
  QUORUM_RESTORED: quorumEvent,
  DAEMON_STARTED: daemonEvent,
  DAEMON_STOPPED: daemonEvent,
  /** `critical` as its definition says; absent in events of the supervisor itself. */
  DAEMON_FAILED: daemonEvent.extend({ critical: z.boolean().optional() }),
  DAEMON_DEGRADED: daemonEvent,
  GPU_ERROR: z.strictObject({
    nodeId: id,
    /** Bus id as sysfs spells it, or `all` where the driver of all GPUs hangs. */
    gpu: id,
    uuid: short.optional(),
    reason,
    action: reason,
    /** Of an error in the kernel log: its code, severity and boot. */
    xid: z.int().optional(),
    sxid: z.int().optional(),
    /** Process id and name of the program that used the GPU, where the kernel line names them. */
    pid: count.optional(),
    program: short.optional(),
    severity: z.enum(gpuErrorSeverities).optional(),
    bootId: short.optional(),
    /** When the kernel wrote it, seconds since 1970. */
    at: z.number().optional(),
  }),
  /** Which GPU is in which slot. Event lists omit it unless it is requested by name. */
  GPU_INVENTORY: gpuInventorySchema.extend({ nodeId: id }),
  /** All ranks of a job on this node have ended. */
  JOB_ENDED: jobEndedSchema,
  /** The full record from which `JOB_ENDED` is derived. Event lists omit it unless it is requested by name. */
  JOB_OUTCOME: jobOutcomeSchema,
  /** Recorded again if the stalled rank is identified later. */
  JOB_HUNG: jobHangSchema,
  /** Low GPU power is the only evidence of a hang. It counts only if a collective then times out. */
  JOB_MAY_BE_STUCK: jobHangSchema,
  /** The same processes continued after this hang. */
  JOB_RESUMED: jobHangSchema,
  /** A decision or step concerning the automatic restart of a Slurm job. */
  JOB_REQUEUE: requeueRecordSchema,
  CIRCUIT_OPENED: circuitEvent,
  CIRCUIT_CLOSED: circuitEvent,
  PIPELINE_PAUSED: pipelineEvent,
  PIPELINE_RESUMED: pipelineEvent,
  PIPELINE_STAGE_OVERDUE: z.strictObject({ nodeId: id, stage: id, reason }),
};

export type EventName = keyof typeof eventSchemas;
/** The data of each event, by name. */
export type EventDataByName = { readonly [Name in EventName]: Shape<(typeof eventSchemas)[Name]> };

/** What happened, before it is numbered. */
export type EventOccurrence = {
  readonly [Name in EventName]: { readonly name: Name; readonly data: EventDataByName[Name] };
}[EventName];

/**
 * Checks an occurrence against its schema.
 * @throws RingRiftError `EVENT_INVALID` naming the event and the field.
 */
export function checkEventData(occurrence: EventOccurrence): void {
  const parsed = eventSchemas[occurrence.name].safeParse(occurrence.data);
  if (parsed.success) return;
  const issue = parsed.error.issues[0];
  throw new RingRiftError(
    `Event ${occurrence.name} has an invalid field ${issue?.path.join(".") || "(root)"}: ${issue?.message ?? "invalid"}.`,
    { code: "EVENT_INVALID", nextStep: "This is a bug in the emitter; please report it." },
  );
}

const readSchemas: Partial<Record<EventName, z.ZodType>> = {};

/** Reads an event without the fields that a later version added. Null for an unknown name or invalid data. */
export function readOccurrence(name: string, data: unknown): EventOccurrence | null {
  if (!Object.hasOwn(eventSchemas, name)) return null;
  const known = name as EventName;
  readSchemas[known] ??= z.object(eventSchemas[known].shape);
  const parsed = readSchemas[known].safeParse(data);
  return parsed.success ? ({ name, data: parsed.data } as EventOccurrence) : null;
}

/** The name of an event, the same in every program and for ever: `gpu-03/1766000000000/17`. */
export function eventId({ emitter, start, number }: RecordedEvent): string {
  return `${emitter}/${start}/${number}`;
}

const cloudEvent = z.object({
  specversion: z.string(),
  id: z.string(),
  source: z.string(),
  /** `io.ringrift.health.node_down` for NODE_DOWN. */
  type: z.string(),
  time: z.string(),
  datacontenttype: z.string(),
  epoch: z.string().optional(),
  /** As in a listed event. */
  cause: z.string().optional(),
  data: z.record(z.string(), z.unknown()),
});
/** An event as CloudEvents 1.0 JSON; `source` and `id` are its identity. */
export interface CloudEvent extends Shape<typeof cloudEvent> {}
export const cloudEventSchema = cloudEvent.loose();

export function toCloudEvent(event: RecordedEvent & Pick<CloudEvent, "cause">): CloudEvent {
  return {
    specversion: "1.0",
    id: eventId(event),
    source: `/ringrift/${event.emitter}`,
    type: `io.ringrift.health.${event.name.toLowerCase()}`,
    time: new Date(event.time * 1000).toISOString(),
    datacontenttype: "application/json",
    ...(event.epoch === null ? {} : { epoch: event.epoch }),
    ...(event.cause !== undefined && { cause: event.cause }),
    data: event.data,
  };
}
