import type { JobOwner } from "@ringrift/protocol";
import type { UsageClass } from "@ringrift/protocol/internal";
import type { Cause } from "../ledger/block.ts";
import type { NodeProfile } from "../ledger/node-profile.ts";

export interface Hang {
  /** The job's last progress, as a Unix timestamp. */
  readonly since: number;
  /** The node fault that stalled the job, if any. */
  readonly fault: { readonly node: string; readonly name: string } | null;
}

/** Some GPUs of one node. */
export interface Share {
  /** A fraction if jobs share a GPU. */
  readonly gpus: number;
  /** With `hang`, the class that the GPUs had until the hang was detected. */
  readonly class: Exclude<UsageClass, "hung">;
  readonly job?: JobOwner;
  readonly hang?: Hang | undefined;
}

export interface NodeSample {
  readonly id: string;
  /** Null if the node is not reporting its GPUs. */
  readonly gpus: number | null;
  readonly expectedGpus: number | null;
  readonly shares: readonly Share[];
  /** The class of the GPUs that are in no share. */
  readonly rest: "unknown" | "unavailable" | "free";
  readonly hasScheduler: boolean;
  /** Null if the node is in service, or its state is unknown. */
  readonly cause: Cause | null;
  /** The node is drained, and planned work such as a driver upgrade can produce `cause`. */
  readonly mayBePlanned?: boolean;
  /** Its checks are starting or still confirming a recovery, so an outage continues. */
  readonly isUnsettled?: boolean;
  /** When its latest automatic repair passed validation, as a Unix timestamp. */
  readonly repairedAt?: number | undefined;
  readonly hasFailedRepair?: boolean;
  readonly profile?: Omit<NodeProfile, "gpus">;
}

/** What every GPU is doing at one moment. It stands for the time since the previous sample. */
export interface Sample {
  /** A Unix timestamp in whole seconds. */
  readonly at: number;
  /** If the previous sample is older, the time since then is unknown. */
  readonly maxGapSeconds: number;
  readonly nodes: readonly NodeSample[];
  readonly schedulerProblem: string | null;
}
