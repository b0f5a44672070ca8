// core: pure
import type { Drain, OpenFault, RecoveryMemory, Scheduler } from "@ringrift/protocol";
import type { NodeStep, Repair, RepairStepName, Undrained } from "@ringrift/protocol/internal";
import type { OrderResult } from "../repair/step-rules.ts";
import type { HeldOrder } from "./failed-orders.ts";
import type { RecoveryNode } from "./node-signs.ts";
import type { RecoveryLimits } from "./recovery-limits.ts";
import type { RecoveryAlert, SharedFaults } from "./shared-faults.ts";

export interface RecoveryFacts {
  /** Unix timestamp. */
  readonly now: number;
  readonly leadsForSeconds: number;
  /** Every agent that is not retired. */
  readonly nodes: readonly RecoveryNode[];
  /** Null if the schedulers could not be queried. */
  readonly drains: readonly Drain[] | null;
  alerts(): readonly RecoveryAlert[];
  /** Why the scheduler refuses all orders, in a sentence. */
  readonly refusal: string | null;
  /** The nodes whose last order failed. */
  readonly failed?: ReadonlyMap<string, HeldOrder>;
  /** For the advice. Null if it is unknown. */
  readonly scheduler: Scheduler | null;
  readonly lacksScheduler?: boolean;
  /** Whether a policy drains the node for this fault. */
  mayAct(fault: Pick<OpenFault, "kind">, node?: string): boolean;
  /** Whether that drain starts a repair. Implies `mayAct`. */
  mayRepair?(fault: Pick<OpenFault, "kind">, node?: string): boolean;
  readonly isPaused?: boolean;
  /** Absent if nothing executes the steps between a repair's drain and its undrain. */
  readonly repair?: RepairFacts | undefined;
}

export interface RepairFacts {
  /** By node. */
  readonly attempts: ReadonlyMap<string, OrderResult>;
  /** The nodes whose order is being executed. Until its result is known, their reports show half of it. */
  readonly executing: ReadonlySet<string>;
  readonly hostsServer: (node: RecoveryNode) => boolean;
  /** Why an operator's decision, such as a silence, postpones the node's reboot. */
  readonly rebootPostponement: (node: string) => string | null;
}

/** The same, with the current drains and their history. */
export interface DecisionFacts extends Omit<RecoveryFacts, "drains"> {
  readonly memory: RecoveryMemory;
  readonly limits: RecoveryLimits;
  readonly shared: SharedFaults;
  /** Since when each drained node has been fit to return, as `leadsForSeconds`. */
  readonly wellSince: ReadonlyMap<string, number>;
}

export type RecoveryOrder =
  | {
      readonly type: "drain";
      readonly node: string;
      readonly alert: string;
      readonly reason: string;
      readonly repairBoot?: string;
    }
  | { readonly type: "undrain"; readonly node: string; readonly alert: string };

export interface RepairOrder {
  readonly step: RepairStepName;
  readonly node: RecoveryNode;
  readonly alert: string;
}

export interface Advice extends Undrained {
  readonly command: string | null;
}

/** A node's next step, and what it takes to execute and record it. Empty if there is nothing to do or say. */
export interface Decision {
  readonly step?: Omit<NodeStep, "node"> | undefined;
  readonly order?: RecoveryOrder | undefined;
  readonly repairOrder?: RepairOrder | undefined;
  /** Its repair after this decision. */
  readonly repair?: Repair | undefined;
  /** Recorded once, as `RECOVERY_ADVISED`. */
  readonly advice?: Advice | undefined;
}

export function declined(reason: string): NonNullable<Decision["step"]> {
  return { action: "declined", reason, resolves: [] };
}
