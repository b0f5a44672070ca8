import type { ServiceProcess } from "@ringrift/installer/internal";
import type { JobProgress, StatusDocument } from "@ringrift/protocol";
import type { Repair, RequeueRecord } from "@ringrift/protocol/internal";
import type { TrainingHost } from "../training-host/training-host.ts";
import type { TrainingRun } from "../training-host/training-run.ts";
import type { SimulatedSlurm } from "./slurm.ts";

/** A host that can be played with: its agent, and what the agent sees. */
export interface Actor {
  readonly agent: ServiceProcess;
  readonly host: TrainingHost;
  readonly agentUrl: string;
  /** While this file exists, the host's trainer fails. */
  readonly trainerFails: string;
}

export interface Stage {
  readonly servers: readonly ServiceProcess[];
  /** At least twelve, of which the last has free GPUs. */
  readonly actors: readonly Actor[];
  /** That of job 88121. */
  readonly run: TrainingRun;
  /** The leader; null without one, or when no server answers. */
  leader(): Promise<ServiceProcess | null>;
  readonly slurm: SimulatedSlurm;
  /** Replaces the rules file of all servers. */
  setRules(rules: object): void;
  status(): Promise<StatusDocument | null>;
  repairOf(node: string): Promise<Repair | undefined>;
  restartOf(jobId: number): Promise<RequeueRecord | undefined>;
  speedOf(jobId: number): Promise<JobProgress["speed"]>;
  say(text: string): void;
}

/** One fault and its end. */
export interface Scene {
  readonly title: string;
  /** What to look for, in the words of the page. */
  readonly watch: string;
  readonly seconds: number;
  /** How it ends. */
  readonly over: string;
  /** Makes the fault; returns how to end it. */
  begin(stage: Stage): Promise<() => Promise<void> | void> | (() => Promise<void> | void);
  /** The scene lasts until this resolves. The signal aborts after `seconds`. */
  follow?(stage: Stage, signal: AbortSignal): Promise<void>;
}

export function actor({ actors }: Stage, number: number): Actor {
  const found = actors[number - 1];
  if (found === undefined) throw new RangeError(`unknown host ${number}`);
  return found;
}
