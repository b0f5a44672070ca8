// core: pure
import type { Alert, OpenFault } from "@ringrift/protocol";
import type { Repair, Resolution } from "@ringrift/protocol/internal";
import type { RuleFaults } from "@ringrift/rules/internal";
import type { RebootFacts } from "./reboots.ts";
import type { ServiceStates } from "./service-states.ts";
import type { AlertNode } from "./visibility.ts";

/** The leader's inputs to one evaluation step. */
export interface AlertFacts {
  /** All known nodes, including retired ones. */
  readonly nodes: readonly AlertNode[];
  readonly clusterFaults: readonly OpenFault[];
  /** False while agents may still be connecting, so that the node list may be incomplete. */
  readonly isSettled: boolean;
  /** Why an unlisted node was forgotten, or null if unknown. */
  readonly removalReason?: (node: string) => string | null;
  /** Whether a node may have faults that its partial reports do not repeat. */
  readonly awaitsFullReport?: (node: string) => boolean;
  /** Whether a node is drained or has been ordered to reboot, so that its shutdown is expected. */
  readonly isInMaintenance?: (node: string) => boolean;
  /** Whether a fault is left over from the agent's previous run. It opens no alert until a check confirms it. */
  readonly isCarriedOver?: (node: string, fault: OpenFault) => boolean;
  /** The names of all configured servers. Null or absent while any is unknown. */
  readonly servers?: ReadonlySet<string> | null;
  /** Unix time in milliseconds, for the timestamps and IDs of new alerts. Ages do not depend on it. */
  readonly wallMs: number;
  /** IDs of the acknowledged or silenced alerts. Called only when an alert spreads to more GPUs or nodes. */
  readonly handled?: (alerts: readonly Alert[]) => ReadonlySet<string>;
  /** @internal Whether an operator acknowledged this alert itself, rather than its incident. */
  readonly isAcknowledged?: (id: string) => boolean;
  /** Absent without user rules. */
  readonly rules?: Pick<RuleFaults, "changed" | "isKnown"> & Partial<Pick<RuleFaults, "defines">>;
  /** @internal */
  readonly service?: ServiceStates | undefined;
  /** @internal Whether a silence covers this fault kind on the node. */
  readonly isSilenced?: (node: string, kind: string) => boolean;
  readonly reboots?: RebootFacts;
  /** @internal The outcome of the job whose alert has lost its fault. Null while it is being determined. */
  readonly jobResolution?: (alert: Alert) => Resolution | null;
  readonly isRepairCompleted?: (node: string) => boolean;
  /** @internal The node's latest repair. */
  readonly repairOf?: (node: string) => Repair | undefined;
}
