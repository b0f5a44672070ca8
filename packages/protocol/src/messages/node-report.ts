import { z } from "zod";
import { openFaultSchema } from "../faults/fault.ts";
import { circuitStates, daemonStates, nodeStates } from "../health/health.ts";
import { shortageCodes } from "../health/shortage.ts";
import type { Shape } from "../shape.ts";
import { checkReportSchema, signalStates } from "./check-report.ts";
import { maintenanceSchema } from "./maintenance.ts";
import {
  endedJobSchema,
  jobOwnerSchema,
  maxEndedJobs,
  maxListedProcesses,
  nodeJobSchema,
} from "./node-job.ts";
import { lossSchema, maxRunsPerNode, nodeRunSchema } from "./node-run.ts";

const short = z.string().max(200);
const text = z.string().max(1000);
const ratio = z.number().min(0).max(1).nullable();
const maybeNumber = z.number().nullable();

export const gpuStatusSchema = z
  .object({
    index: z.int().nullable(),
    formerIndex: z
      .int()
      .optional()
      .describe("Previous index of a lost GPU. The index may have been reassigned to another GPU."),
    uuid: short,
    serial: short.optional().describe("Board serial number, also of a lost GPU. Absent if unknown."),
    /** As sysfs spells it, `0000:3b:00.0`: the card's name everywhere. */
    busId: short,
    name: short,
    state: z.enum(signalStates),
    reason: text,
    isDrained: z.boolean().optional().describe("True if the GPU is drained individually in Slurm."),
    utilizationRatio: ratio,
    memoryUsedBytes: maybeNumber,
    memoryTotalBytes: maybeNumber,
    temperatureCelsius: maybeNumber,
    powerWatts: maybeNumber,
  })
  .meta({
    id: "GpuStatus",
    description:
      "GPU status reported by the node. `index` is the nvidia-smi index. A lost GPU has no metrics.",
  });
/** One GPU as the node sees it. A lost GPU keeps its bus id and is unhealthy; null is unknown. */
export interface GpuStatus extends Shape<typeof gpuStatusSchema> {}

export const gpuErrorSeverities = ["info", "warning", "error", "critical"] as const;

export const gpuErrorSchema = z
  .object({
    /** The same for ever: boot and place in its log. */
    id: short,
    /** Bus id as sysfs spells it, such as `0000:3b:00.0`. */
    gpu: short.min(1),
    /** Of the GPU at that bus id; absent while it is unknown, and for a switch. */
    uuid: short.optional(),
    xid: z.int().min(0).nullable(),
    sxid: z.int().min(0).nullable(),
    /** The program that used the GPU, where the kernel line names it. */
    pid: z.int().min(0).optional(),
    program: short.optional(),
    severity: z.enum(gpuErrorSeverities),
    reason: text,
    action: text,
    bootId: short,
    at: z.number(),
    /** When the agent read it, which may be long after. */
    foundAt: z.number(),
    /** An earlier start of the agent has reported it. */
    toldBefore: z.boolean(),
  })
  .meta({
    id: "GpuError",
    description:
      "A kernel log error. `xid` is the NVIDIA GPU error code, and `sxid` is the NVSwitch error code.",
  });
/** One error of a GPU or an NVSwitch in the kernel log. Times are seconds since 1970. */
export interface GpuError extends Shape<typeof gpuErrorSchema> {}

const resources = z.object({
  cpuCores: maybeNumber,
  cpuUtilizationRatio: ratio,
  memoryUsedRatio: ratio,
  gpuUtilizationRatio: ratio,
});
/** Capacity and use of one host; null is unknown. */
export interface NodeResources extends Shape<typeof resources> {}

export const daemonHealthSchema = z
  .object({
    name: short,
    state: z.enum(daemonStates),
    critical: z.boolean(),
    ready: z.boolean(),
    pid: z.int().nullable(),
    restarts: z.int().min(0),
    /** Failures over health checks in the sliding window; null while too few were made. */
    errorRate: ratio,
    uptimeSeconds: maybeNumber,
    /** Cores and resident bytes of its whole tree of processes. */
    cpuCores: maybeNumber,
    memoryBytes: maybeNumber,
    /** How its last run ended and how long ago; null before the first end. */
    lastExit: text.nullable(),
    lastExitAgeSeconds: maybeNumber,
    /** Why it is in this state: last exit, missing program, failed health check. */
    reason: text,
    /** What is wrong although it runs: too many failed health checks, or no output for too long. */
    impairment: text.optional(),
    /** What the host lacked in the last minute. A newer agent may name another one. */
    shortage: z.enum(shortageCodes).optional().catch(undefined),
    /** Only in a crash loop: how often it crashed, and in what time. */
    crashLoop: z.object({ crashes: z.int().min(1), windowSeconds: z.number().min(0) }).optional(),
  })
  .meta({
    id: "DaemonHealth",
    description:
      "Daemon status reported by the agent. `errorRate` is the fraction of recent health checks that failed, 0 to 1.",
  });
export interface DaemonHealth extends Shape<typeof daemonHealthSchema> {}

/** Most jobs that a node remembers for a stage. */
export const maxJobsPerStage = 8;

/** What a stage has reported last, each with its age. */
export const stageFigures = {
  step: z.object({ value: z.number(), ageSeconds: z.number() }).optional().describe("Last reported step."),
  loss: z.object({ value: lossSchema, ageSeconds: z.number() }).optional().describe("Last reported loss."),
};

const stageReport = z.object({
  stage: short,
  state: z.enum(signalStates),
  reason: text,
  /** Ages in seconds, null when never seen. */
  progressAgeSeconds: maybeNumber,
  successAgeSeconds: maybeNumber,
  dataAgeSeconds: maybeNumber,
  limitSeconds: z.number(),
  /** Where its signal comes from, such as `folder /data/exports`. */
  source: text.optional(),
  /** The jobs that reported it, the last one first. */
  jobs: z.array(jobOwnerSchema).max(maxJobsPerStage).optional(),
  ...stageFigures,
  /** Its last failure. */
  failure: z.object({ text, ageSeconds: z.number() }).optional(),
});
export interface StageReport extends Shape<typeof stageReport> {}

/** An open critical circuit pauses the pipeline. */
const circuitStatus = z.object({ name: short, state: z.enum(circuitStates), critical: z.boolean() });
export interface CircuitStatus extends Shape<typeof circuitStatus> {}

export const nodeEndpointSchema = z.object({
  /** Address or name, an IPv6 address without brackets; of loopback: only from the same host. */
  host: short.min(1),
  port: z.int().min(1).max(65_535),
});
/** Where a node's own pages are asked for. */
export interface NodeEndpoint extends Shape<typeof nodeEndpointSchema> {}

/** Most labels of one node, and most characters of a name and of a value. */
export const maxLabels = 20;
export const maxLabelLength = 60;

const label = z.string().max(maxLabelLength);
export const labelsSchema = z
  .record(label.min(1), label)
  .refine((labels) => Object.keys(labels).length <= maxLabels, `more than ${maxLabels} labels`);

export const nodeFactsSchema = z.object({
  /** By its own checks. The servers add what they know of its connection. */
  state: z.enum(nodeStates),
  /** Of the node and its parts. Ages are those at the time of the report. */
  faults: z.array(openFaultSchema).max(500),
  /** Null is unknown, `[]` a host without any. */
  gpus: z.array(gpuStatusSchema).max(64).nullable(),
  /** Whose work is on the GPUs; null is unknown. */
  jobs: z
    .array(nodeJobSchema)
    .max(maxListedProcesses + 1)
    .nullable(),
  /** The last jobs that ended when a fault of the node began, oldest first. */
  endedJobs: z.array(endedJobSchema).max(maxEndedJobs),
  /** The training runs on the node, rank by rank. */
  runs: z.array(nodeRunSchema).max(maxRunsPerNode),
  /** Ranks that have ended here, and for which others may wait. */
  endedRuns: z.array(nodeRunSchema).max(maxRunsPerNode).optional(),
  resources: resources.nullable(),
  daemons: z.array(daemonHealthSchema).max(500),
  stages: z.array(stageReport).max(100),
  circuits: z.array(circuitStatus).max(100),
  /** The last errors of GPUs in the kernel log, oldest first. */
  gpuErrors: z.array(gpuErrorSchema).max(64),
  /** Checks without a result since the start. Nothing is known of their parts. */
  pendingChecks: z.array(short).max(200),
  /** How many GPUs the host should have, when the operator says so. */
  expectedGpus: z.int().min(0).nullable(),
  /** Where the host comes from, when the operator says so. */
  provider: short.nullable(),
  /** Such as `rack: "r12"`. Nodes with the same label may stop for the same reason. */
  labels: labelsSchema,
  /** Null while the node does not know by which address it is reached. */
  endpoint: nodeEndpointSchema.nullable(),
  /** The last order of an operator that it carried out: to take the parts that it sees as right. */
  acceptedOrder: short.nullable(),
  /** Whether a trainer asked its gate in the last 10 minutes. */
  gateAsked: z.boolean().optional(),
  /** True if a clean shutdown means that the node has left permanently. */
  ephemeral: z.boolean().optional(),
  bootId: z.string().max(60).optional().describe("The kernel's boot ID."),
  maintenance: maintenanceSchema.optional(),
});
/** All that a node reports of itself besides its checks. */
export interface NodeFacts extends Shape<typeof nodeFactsSchema> {}

const someFacts = nodeFactsSchema.partial();
/** Those facts that there is something to say of. */
export type SomeFacts = Shape<typeof someFacts>;

/** The facts of a node that has said nothing yet. */
export const unknownFacts: NodeFacts = {
  state: "unknown",
  faults: [],
  gpus: null,
  jobs: null,
  endedJobs: [],
  runs: [],
  endedRuns: undefined,
  resources: null,
  daemons: [],
  stages: [],
  circuits: [],
  gpuErrors: [],
  pendingChecks: [],
  expectedGpus: null,
  provider: null,
  labels: {},
  endpoint: null,
  acceptedOrder: null,
  gateAsked: undefined,
  ephemeral: undefined,
  bootId: undefined,
  maintenance: undefined,
};

export const maxChecksPerReport = 200;

const storageReport = z.object({
  /** Whether recent test writes to the databases succeeded, and whether the server can take part in an election. */
  canStore: z.boolean(),
  canVote: z.boolean(),
  /** The cluster's latest handover by a leader that could not store. */
  handover: z.object({ id: z.int().min(1), to: short, ageSeconds: z.number().min(0) }).nullable(),
});
export interface StorageReport extends Shape<typeof storageReport> {}

export const nodeReportSchema = someFacts.extend({
  full: z.boolean(),
  /** Counts within one start, so that an older report never replaces a newer one. */
  seq: z.int().min(0),
  /** Seconds since 1970. */
  sentAt: z.number(),
  version: short,
  startedAt: z.number(),
  checks: z.array(checkReportSchema).max(maxChecksPerReport),
  /** Only between servers. */
  storage: storageReport.optional(),
});
/** Complete on connect (`full`); later only facts that changed and checks that ran again. */
export interface NodeReport extends Shape<typeof nodeReportSchema> {}
