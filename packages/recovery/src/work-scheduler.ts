import type { Drain, Scheduler, SchedulerAccess } from "@ringrift/protocol";

/** A node as its job scheduler has it. */
export interface ScheduledNode {
  /** Its name there. */
  readonly name: string;
  /** Null where it is not drained. */
  readonly drain: Drain | null;
  /** The job scheduler itself gives it no jobs, since it does not hear it. */
  readonly isDown: boolean;
  /** What the job scheduler says of a node that is down and not drained. */
  readonly down?: Drain;
}

/** Why a node is drained, and for whom. */
export interface DrainOrder {
  readonly reason: string;
  /** The person; empty where RingRift Health does it by itself. */
  readonly by: string;
  /** Id of the alert for which RingRift Health does it by itself. */
  readonly alert: string | null;
  /** Marks the drain as the start of an automatic repair. */
  readonly repairBoot?: Drain["repairBoot"];
}

/** `leaving`: the scheduler is removing the node or powering it down. */
export type Presence = "present" | "leaving" | "deleted";

/** A program that gives jobs to nodes, and can be told to give them none. Running jobs go on. */
export interface WorkScheduler {
  readonly scheduler: Scheduler;
  /** Whether this host may drain nodes; null where it is installed and not set up. It changes nothing. */
  access(): Promise<SchedulerAccess | null>;
  /** Every drained node, and those that Slurm has down. `node` is its name there. @throws SchedulerError */
  drains(): Promise<readonly Drain[]>;
  /** Those of the named nodes on which it can start jobs. @throws SchedulerError */
  inService?(names: readonly string[]): Promise<readonly string[]>;
  /** The names of all its nodes. @throws SchedulerError */
  nodeNames?(): Promise<readonly string[]>;
  /** Takes names from `nodeNames`. For a long list, the result may cover only the first ones. @throws SchedulerError */
  presence?(names: readonly string[]): Promise<ReadonlyMap<string, Presence>>;
  /** Null where it has no such node. @throws SchedulerError */
  look(name: string): Promise<ScheduledNode | null>;
  /** @throws SchedulerError */
  drain(node: ScheduledNode, order: DrainOrder): Promise<void>;
  /** Also brings back a node that Slurm has down. @throws SchedulerError */
  undrain(node: ScheduledNode): Promise<void>;
  /** Settings that would break `reboot`. @throws SchedulerError */
  rebootWarnings?(): Promise<NonNullable<SchedulerAccess["rebootWarnings"]>>;
  /** Reboots a drained node, which remains drained. @throws SchedulerError */
  reboot?(node: ScheduledNode): Promise<void>;
}
