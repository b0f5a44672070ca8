// core: pure
import type { JobHang, JobOutcome, LinkedFault, Verdict } from "@ringrift/protocol/internal";
import type { FindingDescription } from "../core/description.ts";
import type { Diagnosis } from "../core/judge/diagnosis.ts";

export interface Cause {
  readonly verdict: Verdict;
  readonly summary: string;
  /** Equal for failures with the same cause. */
  readonly kind: string;
  readonly rank: number | null;
  readonly node: string | null;
  /** Every node that failed in the same way. If absent, only `node` did. */
  readonly faultyNodes?: readonly string[];
  readonly action: string | null;
  /** The action is to resubmit the job, although the verdict is neither `node` nor `scheduler`. */
  readonly resubmits?: true | undefined;
  /** The node fault that decided. */
  readonly fault?: LinkedFault;
  /** Whether the job would probably succeed on another node, although the verdict is not `node`. */
  readonly isLocal?: boolean;
  /** Nothing but the hang explains the failure. */
  readonly isHang?: boolean;
  readonly isNodeLoss?: boolean;
}

/** The evidence from all nodes of one attempt. */
export interface JobEvidence {
  readonly parts: readonly JobOutcome[];
  readonly log: Diagnosis;
  readonly lead: FindingDescription | null;
  /** The hang during which the attempt ended. */
  readonly hang: JobHang | undefined;
  /** Earliest first, without faults of a whole node that do not fit the failure. */
  readonly faults: readonly { readonly fault: LinkedFault; readonly part: JobOutcome }[];
}
