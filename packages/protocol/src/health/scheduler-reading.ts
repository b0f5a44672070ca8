// core: pure
import type { DrainedGpu } from "../messages/recovery.ts";

/** The nodes on which a scheduler starts no jobs, each with the scheduler's own reason, or null if that is intended. */
export type UnavailableNodes = ReadonlyMap<string, string | null>;

/** The result of the leader's latest query of a scheduler. */
export type SchedulerReading =
  /** `unresponsive`: the nodes that the scheduler cannot reach. */
  | {
      readonly state: "listed";
      readonly unavailable: UnavailableNodes;
      readonly unresponsive?: ReadonlySet<string>;
      readonly drainedGpus?: readonly DrainedGpu[];
    }
  | { readonly state: "unresponsive"; readonly error: string }
  /** It responds, but denies the listing. */
  | { readonly state: "forbidden" }
  /** The leader has no client for it. */
  | { readonly state: "absent" };
