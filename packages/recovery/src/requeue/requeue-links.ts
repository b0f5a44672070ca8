import { RingRiftError } from "@ringrift/protocol";
import type { AuditRecord, RequeueIntent, RequeuePolicy, RequeueRecord } from "@ringrift/protocol/internal";
import type { JobControl } from "@ringrift/scheduler/internal";
import type { AutomationState } from "../core/automation-hold.ts";
import type { Candidate } from "./decide-requeue.ts";
import type { ObservedAttempt, RequeueFacts } from "./eligibility.ts";

/** What a leader needs to restart jobs. */
export interface RequeueLinks {
  readonly graceSeconds: number;
  /** @throws SchedulerError if this server has no Slurm */
  slurm(): JobControl;
  policy(): RequeuePolicy;
  automation(): AutomationState;
  /** @throws unless this server holds the leader's lease */
  assertLeader(): void;
  /** At most one per job. */
  candidates(): readonly Candidate[];
  /** Reads the job from Slurm. Null if it does not exist. */
  readJob(attempt: ObservedAttempt): Promise<RequeueFacts | null>;
  /** The job's restart count when this server last read it, if it had consent then. */
  consentedAttempt(job: string): number | undefined;
  /** Takes a node ID. False if that is unknown. */
  isDrained(node: string): Promise<boolean>;
  /** Takes Slurm's name for a node. False if that is unknown. */
  hasRecovered(name: string): Promise<boolean>;
  isDiagnosisSaved(candidate: Candidate): Promise<boolean>;
  intents(): readonly RequeueIntent[];
  propose(type: "requeue" | "end_requeue", intent: RequeueIntent): Promise<unknown>;
  /** The latest one of each attempt, oldest first. */
  records(job: string): readonly RequeueRecord[];
  record(record: RequeueRecord): void;
  audit(summary: string, outcome: AuditRecord["outcome"]): void;
  onError(job: string, error: unknown): void;
  nowSeconds(): number;
  wallSeconds(): number;
}

export function isRejected(error: unknown): error is RingRiftError {
  return error instanceof RingRiftError && error.code === "JOB_CHANGE_REJECTED";
}
