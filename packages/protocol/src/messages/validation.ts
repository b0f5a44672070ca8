import { z } from "zod";
import type { Shape } from "../shape.ts";
import { fabricTestSchema } from "./fabric-test.ts";
import { schedulers } from "./scheduler-reading.ts";

export const validationLimits = { tests: 16, notes: 8, gpus: 64, name: 60, text: 300 } as const;
/** A slower GPU, port or node fails, because a distributed job runs at the speed of its slowest rank. */
export const minPeerRatio = 0.8;

const name = z.string().max(validationLimits.name);
const text = z.string().max(validationLimits.text);
const time = z.number().min(0);

const outcome = z.enum(["passed", "failed", "could_not_test"]);
export type ValidationOutcome = z.infer<typeof outcome>;

const testResult = z
  .object({
    name: name.describe("`dcgm`, `nccl`, `rdma`, `fabric`, or the name of a site test."),
    outcome,
    summary: text,
    nextStep: text.optional(),
    notes: z.array(text).max(validationLimits.notes).describe("Findings that do not change the outcome."),
    seconds: z.number().min(0),
  })
  .meta({ id: "TestResult" });
export interface TestResult extends Shape<typeof testResult> {}

const gpuResult = z
  .object({
    index: z.int().nullable(),
    uuid: name.nullable(),
    serial: name.nullable(),
    outcome,
    summary: text.describe("Empty for a pass."),
    gigaflops: z.number().min(0).optional().describe("Compute speed, from DCGM level 3 or 4."),
    pcieBytesPerSecond: z.number().min(0).optional().describe("Host-to-GPU bandwidth, from DCGM."),
  })
  .meta({ id: "GpuResult" });
export interface GpuResult extends Shape<typeof gpuResult> {}

export const peerBandwidthSchema = z.object({
  nodes: z.int().min(1),
  medianBytesPerSecond: z.number().positive(),
});
export interface PeerBandwidth extends Shape<typeof peerBandwidthSchema> {}

const bandwidth = z.object({
  busBytesPerSecond: z.number().min(0).describe("All-reduce bus bandwidth at the largest message size."),
  setup: text.describe("GPU model and count, and test parameters. Only equal setups are compared."),
  hasMinimum: z.boolean().optional().describe("True if the node has a configured minimum."),
  peers: peerBandwidthSchema.optional().describe("Absent if there were too few comparable nodes."),
});

export const validationResultSchema = z
  .object({
    outcome,
    summary: text,
    nextStep: text.optional(),
    tests: z.array(testResult).max(validationLimits.tests),
    gpus: z.array(gpuResult).max(validationLimits.gpus),
    bandwidth: bandwidth.optional(),
    notes: z
      .array(text)
      .max(validationLimits.notes)
      .optional()
      .describe("Health findings that do not change the outcome."),
    mayRetry: z
      .boolean()
      .optional()
      .describe("True if the node was only too busy or too slow to be tested, or lost contact."),
  })
  .meta({ id: "ValidationResult" });
export interface ValidationResult extends Shape<typeof validationResultSchema> {}

export const validationProgressSchema = z.object({
  test: name.describe("The test that is running."),
  completed: z.int().min(0),
  total: z.int().min(0),
});
export interface ValidationProgress extends Shape<typeof validationProgressSchema> {}

export const validationRequestSchema = z.object({
  id: name,
  by: z.string().max(100).describe("The operator who started it, if any."),
  alert: z.string().max(20).nullable().describe("The alert for which the node was drained automatically."),
  scheduler: z.enum(schedulers).nullable().describe("The scheduler in which the node was drained and empty."),
});
export interface ValidationRequest extends Shape<typeof validationRequestSchema> {}

export const validationSchema = validationRequestSchema
  .extend({
    bootId: name.nullable(),
    startedAt: time.describe("Unix timestamp."),
    finishedAt: time.nullable(),
    progress: validationProgressSchema.optional(),
    comparing: bandwidth.optional().describe("Present after the last test, until peers have been compared."),
    fabric: fabricTestSchema.optional().describe("Present for a fabric test, except in events."),
    result: validationResultSchema.nullable().describe("Null while the validation is running."),
  })
  .meta({ id: "Validation", description: "One run of a node's active tests." });
export interface Validation extends Shape<typeof validationSchema> {}
