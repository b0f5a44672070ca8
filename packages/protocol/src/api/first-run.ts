import { z } from "zod";
import { signalStates } from "../messages/check-report.ts";
import type { Shape } from "../shape.ts";

const text = z.string();

const amount = z.object({
  name: text,
  /** "unknown" while it is not known. */
  amount: text,
  of: text,
  /** 0-1; null is unknown. */
  usedRatio: z.number().nullable(),
});
/** What a host has of something, in words: "CPU", "12 %", "of 8 cores busy". */
export interface HostAmount extends Shape<typeof amount> {}

export const namedCheckSchema = z.object({
  name: text,
  /** `unknown` also for a check that has not run yet. */
  state: z.enum(signalStates),
  text,
});
/** A check in plain words. */
export interface NamedCheck extends Shape<typeof namedCheckSchema> {}

export const nextStepSchema = z.object({
  title: text,
  /** Its commands stand between backticks. */
  text,
  /** What to type, each with what it is for; empty where one says all. */
  commands: z.array(z.object({ label: text, command: text })),
});
export interface NextStep extends Shape<typeof nextStepSchema> {}

export const firstRunSchema = z
  .object({
    /** How the host is, or the title of the headline. */
    title: text,
    /** How many checks passed, and that there is no GPU. */
    text,
    /** Null for several nodes, and for one that does not answer. The worst check comes first. */
    host: z.object({ id: text, amounts: z.array(amount), checks: z.array(namedCheckSchema) }).nullable(),
    steps: z.array(nextStepSchema),
  })
  .meta({
    id: "FirstRun",
    description:
      "Onboarding summary: host health, check results and next steps. Present only while the cluster has no GPUs.",
  });
export interface FirstRun extends Shape<typeof firstRunSchema> {}
