import { z } from "zod";
import type { HealthStatus } from "../health/health.ts";
import type { Shape } from "../shape.ts";
import { parseUserAction } from "./action-text.ts";
import { catalogEntry, type FaultKind, faultCatalog } from "./fault-catalog.ts";
import { type FaultSeverity, faultSeverities, worstSeverity } from "./fault-severity.ts";
import { derivedAdvice, type Remedy, remedyStepTypes } from "./remedy-step.ts";

const maxSummaryLength = 80;
export const maxTextLength = 500;
const maxAlertAfterSeconds = 86_400;
const maxRemedySteps = 12;

const remedyStepSchema = z.object({
  type: z.enum(remedyStepTypes),
  text: z.string().max(maxTextLength),
  command: z.string().max(maxTextLength).optional(),
});

export const faultSchema = z.object({
  /** A name of the catalogue, or `custom:NAME`. A newer version may send more kinds. */
  kind: z.string().min(1).max(100),
  /** `node`, `cluster`, or a part with its name, such as `gpu:0000:3b:00.0` or `mount:/scratch`. */
  subject: z.string().min(1).max(300),
  severity: z.enum(faultSeverities),
  /** One short sentence that names the thing: "GPU 5 fell off the bus (Xid 79)". */
  summary: z.string().max(maxTextLength),
  /** What a person should do next; empty where that is unknown. */
  action: z.string().max(maxTextLength),
  drainAdvice: z
    .enum(["drain", "keep_drained"])
    .optional()
    .catch(undefined)
    .describe("`drain`: the node should be drained. `keep_drained`: the fault blocks automatic undraining."),
  remedy: z
    .array(remedyStepSchema)
    .max(maxRemedySteps)
    .optional()
    .catch(undefined)
    .describe("The typed steps of `action`, if they differ from those of the fault kind."),
  gpuIndex: z.int().min(0).optional().catch(undefined).describe("The index of the affected GPU, if known."),
  xid: z.int().min(0).optional().catch(undefined).describe("The NVIDIA Xid that reported the fault."),
  blocksVoting: z
    .boolean()
    .optional()
    .describe("For `server_cannot_save`: whether the fault stops the server from voting."),
  needsInspection: z
    .boolean()
    .optional()
    .describe("Whether a reboot only hides the fault. If absent, the fault kind decides."),
  isExpiring: z
    .boolean()
    .optional()
    .describe("True for a logged error that will soon expire, because it has not been logged again."),
  /** What was measured or read, where the summary does not say it all. */
  evidence: z.string().max(maxTextLength).optional(),
  user: z.string().max(200).optional().describe("The user of a job's fault; in Kubernetes, the namespace."),
  /** How long it lasts before it is an alert. A server may not know the kind. */
  alertAfterSeconds: z.number().min(0).max(maxAlertAfterSeconds).optional(),
  /** How many GPUs of the node have it, where one fault stands for several. */
  parts: z.int().min(2).optional(),
  /** How many checks of the node have found it, where it is more than one. */
  signs: z.int().min(2).optional(),
});
/** What is wrong with one thing now. Kind and subject together are its identity. */
export interface Fault extends Shape<typeof faultSchema> {}

export const openFaultSchema = faultSchema
  .extend({
    ageSeconds: z.number().min(0),
    backSeconds: z
      .number()
      .min(0)
      .optional()
      .describe("Time since the check first passed again. Present only while recovery is being confirmed."),
  })
  .meta({
    id: "OpenFault",
    description:
      "An active fault. `kind` is a fault kind listed at `/runbooks`, `subject` is the affected component, and `action` is the recommended action.",
  });
/** A fault with the time since it was found. */
export interface OpenFault extends Shape<typeof openFaultSchema> {}

/**
 * A fault of the catalogue, which gives severity and action. Texts that are too long are cut.
 *
 * @example
 * createFault("gpu_lost", "gpu:0000:3b:00.0", "GPU 5 fell off the bus (Xid 79)");
 */
export function createFault(
  kind: FaultKind,
  subject: string,
  summary: string,
  more: Partial<
    Pick<
      Fault,
      "severity" | "action" | "drainAdvice" | "remedy" | "needsInspection" | "evidence" | "gpuIndex" | "xid"
    >
  > = {},
): Fault {
  const { severity, action, drainAdvice, alertAfterSeconds: own } = faultCatalog[kind];
  const advice = more.action === undefined ? { action, drainAdvice } : { action: more.action };
  const fault = toFault({ kind, subject, summary, severity, alertAfterSeconds: own, ...advice, ...more });
  if (more.remedy !== undefined) return withRemedy(fault, more.remedy);
  return fault.action === action ? fault : { ...fault, remedy: bounded(parseUserAction(fault)) };
}

type AdviceField = "action" | "drainAdvice" | "remedy";

/** The fault with another remedy, and the action and drain advice that follow from it. */
export function withRemedy<Own extends Fault>(
  fault: Own,
  steps: Remedy,
): Omit<Own, AdviceField> & Pick<Fault, AdviceField> {
  const { action, drainAdvice, remedy: _, ...rest } = fault;
  const remedy = bounded(steps);
  const advice = derivedAdvice(remedy);
  const isUsual = JSON.stringify(remedy) === JSON.stringify(catalogEntry(fault.kind)?.remedy);
  return {
    ...rest,
    ...advice,
    action: clip(advice.action, maxTextLength),
    ...(!isUsual && { remedy }),
  };
}

function bounded(steps: Remedy): Remedy {
  // A truncated command could do something else.
  return steps.slice(0, maxRemedySteps).map(({ type, text, command }) => ({
    type,
    text: clip(text, maxTextLength),
    ...(command !== undefined && command.length <= maxTextLength && { command }),
  }));
}

/** The fault with the GPU index and Xid that it lacks, from another report of the same fault. */
export function withGpuFields<Own extends Fault>(fault: Own, other: Pick<Fault, "gpuIndex" | "xid">): Own {
  const { gpuIndex = other.gpuIndex, xid = other.xid } = fault;
  return { ...fault, ...(gpuIndex !== undefined && { gpuIndex }), ...(xid !== undefined && { xid }) };
}

/** A fault that a user's own check found; its severity and texts are the check's. */
export function createCustomFault(name: string, fields: Omit<Fault, "kind" | "subject">): Fault {
  return toFault({ ...fields, kind: `custom:${name}`, subject: "node" });
}

function toFault(fault: Fault): Fault {
  const { kind, subject, severity, summary, action, drainAdvice, evidence, alertAfterSeconds: own } = fault;
  return {
    kind,
    subject: clip(subject, 300),
    severity,
    summary: clip(summary, maxSummaryLength),
    action: clip(action, maxTextLength),
    ...(drainAdvice === undefined ? {} : { drainAdvice }),
    ...(fault.needsInspection === undefined ? {} : { needsInspection: fault.needsInspection }),
    ...(fault.gpuIndex === undefined ? {} : { gpuIndex: fault.gpuIndex }),
    ...(fault.xid === undefined ? {} : { xid: fault.xid }),
    ...(evidence === undefined ? {} : { evidence: clip(evidence, maxTextLength) }),
    alertAfterSeconds: own ?? secondsOfSeverity(severity),
  };
}

function secondsOfSeverity(severity: FaultSeverity): number {
  return alertAfterSeconds[severity === "critical" ? "critical" : "warning"];
}

/** What the kernel or a driver said itself: it is an alert after the time of its severity. */
export function saidOutright(fault: Fault): Fault {
  return { ...fault, alertAfterSeconds: secondsOfSeverity(fault.severity) };
}

export function clip(text: string, limit: number): string {
  return text.length <= limit ? text : `${text.slice(0, limit - 1)}…`;
}

/** True for a fault with which a node takes no work as soon as the fault counts. */
export function stopsWork({ kind }: Pick<Fault, "kind">): boolean {
  return catalogEntry(kind)?.stopsWork === true;
}

/** Seconds until a fault is an alert, unless its kind has its own. `info` never is one. */
export const alertAfterSeconds: Readonly<Record<Exclude<FaultSeverity, "info">, number>> = {
  critical: 10,
  warning: 60,
};

/** How long this fault must last before it is an alert; null for one that never is. */
export function alertDelaySeconds({
  kind,
  severity,
  alertAfterSeconds: own,
}: Pick<Fault, "kind" | "severity" | "alertAfterSeconds">): number | null {
  if (severity === "info") return null;
  return own ?? catalogEntry(kind)?.alertAfterSeconds ?? alertAfterSeconds[severity];
}

const statusOfSeverity = { info: "healthy", warning: "degraded", critical: "unhealthy" } as const;

/** The status of a check with these faults. `info` changes nothing. */
export function statusOfFaults(faults: readonly Pick<Fault, "severity">[]): HealthStatus {
  const worst = worstSeverity(faults);
  return worst === null ? "healthy" : statusOfSeverity[worst];
}
