// core: pure
import type { Alert, OpenFault } from "@ringrift/protocol";
import type { Repair, Resolution } from "@ringrift/protocol/internal";
import type { RuleFaults } from "@ringrift/rules/internal";
import type { RebootFacts } from "./reboots.ts";
import type { ServiceStates } from "./service-states.ts";
import type { AlertNode } from "./visibility.ts";

/** What the leader knows at one step. */
export interface AlertFacts {
  /** Every node that is known, retired ones too. */
  readonly nodes: readonly AlertNode[];
  /** Faults of the cluster and not of one node. */
  readonly clusterFaults: readonly OpenFault[];
  /** False while agents may still be connecting: a node that is not listed may come yet. */
  readonly isSettled: boolean;
  /** Why a node that is not listed was forgotten; null if that is not known. */
  readonly removalReason?: (node: string) => string | null;
  /** Whether a node may have faults that its partial reports do not repeat. */
  readonly awaitsFullReport?: (node: string) => boolean;
  /** Whether a node is drained or has been ordered to reboot, so that its shutdown is expected. */
  readonly isInMaintenance?: (node: string) => boolean;
  /** Whether a fault is left over from the agent's previous run. It opens no alert until a check confirms it. */
  readonly isCarriedOver?: (node: string, fault: OpenFault) => boolean;
  /** The names of all servers of the list; null or absent while one is not known. */
  readonly servers?: ReadonlySet<string> | null;
  /**
   * Milliseconds since 1970 by the host's clock, for the dates and ids of new alerts. Ages do not
   * depend on it.
   */
  readonly wallMs: number;
  /**
   * Ids of the alerts that an operator acknowledged or silenced. Called only when an alert gets
   * more GPUs or nodes.
   */
  readonly handled?: (alerts: readonly Alert[]) => ReadonlySet<string>;
  /** @internal Whether an operator acknowledged this alert itself, rather than its incident. */
  readonly isAcknowledged?: (id: string) => boolean;
  /** What the rules of a user change; absent where there are none. */
  readonly rules?: Pick<RuleFaults, "changed" | "isKnown"> & Partial<Pick<RuleFaults, "defines">>;
  /** @internal */
  readonly service?: ServiceStates | undefined;
  /** @internal Whether a silence covers this fault kind on the node. */
  readonly isSilenced?: (node: string, kind: string) => boolean;
  readonly reboots?: RebootFacts;
  /** @internal What became of the job of an alert whose fault is gone. Null while that is being determined. */
  readonly jobResolution?: (alert: Alert) => Resolution | null;
  readonly isRepairCompleted?: (node: string) => boolean;
  /** @internal The node's latest repair. */
  readonly repairOf?: (node: string) => Repair | undefined;
}
