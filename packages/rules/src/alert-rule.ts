// core: pure

import type { FaultSeverity, OpenFault, ReceiverSettings } from "@ringrift/protocol";
import { alertAfterSeconds, type SafetyLimits } from "@ringrift/protocol/internal";
import { matchesConvertedLabel, matchesLabel } from "./label-pattern.ts";
import { type LabeledNode, labelsOf } from "./node-labels.ts";
import { selectsNode } from "./node-selector.ts";

export type Comparison = ">" | ">=" | "<" | "<=" | "==" | "!=";

export const comparisons: Readonly<Record<Comparison, (value: number, limit: number) => boolean>> = {
  ">": (value, limit) => value > limit,
  ">=": (value, limit) => value >= limit,
  "<": (value, limit) => value < limit,
  "<=": (value, limit) => value <= limit,
  "==": (value, limit) => value === limit,
  "!=": (value, limit) => value !== limit,
};

/** `gpu_temperature_celsius > 85 for 10m` */
export interface ReadingCondition {
  readonly type: "reading";
  readonly reading: string;
  /** Label matchers. `*` is a wildcard. */
  readonly labels: Readonly<Record<string, string>>;
  readonly comparison: Comparison;
  readonly limit: number;
  /** Null if unset, in which case the severity's default delay applies. */
  readonly forSeconds: number | null;
}

/** `GPU_ERROR 5 times within 1h` */
export interface EventCondition {
  readonly type: "event";
  readonly event: string;
  readonly count: number;
  readonly withinSeconds: number;
}

export type RuleCondition = ReadingCondition | EventCondition;

/** A user-defined rule. While its condition holds, the node has the fault `custom:NAME`. */
export interface AlertRule<Condition extends RuleCondition = RuleCondition> {
  readonly name: string;
  readonly condition: Condition;
  readonly severity: FaultSeverity;
  /** Null for the default summary. */
  readonly summary: string | null;
  readonly action: string;
  /** Node IDs and a label such as `rack=r12`. `*` is a wildcard, and null matches all nodes. */
  readonly nodes: string | null;
  readonly label: string | null;
}

/** The user's overrides for one fault kind. */
export interface FaultOverride {
  readonly severity?: FaultSeverity | undefined;
  readonly afterSeconds?: number | undefined;
  /** Whether a node with this fault may be drained automatically. */
  readonly mayDrain?: boolean | undefined;
  /** Whether the drain is followed by a reboot and a validation. */
  readonly mayRepair?: boolean | undefined;
  /** Limits both to the nodes for which {@link matchesScope} holds. `elsewhere` applies to the others. */
  readonly scope?: Pick<AlertRule, "nodes" | "label"> & { readonly elsewhere: "advise" | "act" };
}

export interface AlertRules {
  /** By kind. */
  readonly faults: ReadonlyMap<string, FaultOverride>;
  readonly rules: readonly AlertRule[];
  /** Notification receivers, in addition to those in the replicated state. */
  readonly receivers: readonly ReceiverSettings[];
  /** @internal Whether interrupted Slurm jobs are restarted. The default is `off`. */
  readonly requeue?: "off" | "advise" | "act";
  /** @internal The maximum number of restarts that a job's owner can allow. */
  readonly requeueLimit?: number;
  /** @internal Whether a restart reserves the job's healthy nodes. */
  readonly requeueReservations?: boolean;
  /** @internal The safety limits that the file overrides. */
  readonly limits?: Partial<SafetyLimits>;
  /** @internal */
  readonly capacity?: CapacityRules;
}

/** When nodes that are out of service need attention. */
export interface CapacityRules {
  /** More than this share of GPUs out of service is critical. */
  readonly criticalShare: number;
  /** Drain reasons that declare planned work. They ignore letter case, and `*` is a wildcard. */
  readonly plannedReasons: readonly string[];
}

export const defaultCapacityRules: CapacityRules = { criticalShare: 0.2, plannedReasons: [] };

export const noRules: AlertRules = { faults: new Map(), rules: [], receivers: [] };

export const maxRules = 100;
/** A report holds 100 faults, and a node has at most 16 GPUs. */
export const maxFaultsPerRule = 16;

export function isReadingRule(rule: AlertRule): rule is AlertRule<ReadingCondition> {
  return rule.condition.type === "reading";
}

export function isEventRule(rule: AlertRule): rule is AlertRule<EventCondition> {
  return rule.condition.type === "event";
}

export function matchesScope(rule: Pick<AlertRule, "nodes" | "label">, node: LabeledNode): boolean {
  return (
    selectsNode(rule, node.id) &&
    (rule.label === null ||
      matchesLabel(rule.label, labelsOf(node)) ||
      matchesConvertedLabel(rule.label, labelsOf(node)))
  );
}

/** A fault with the default delay of its severity gets the default delay of the new severity. */
function delayForSeverity(severity: FaultSeverity, fault: OpenFault): number | undefined {
  const usual = fault.severity === "info" ? undefined : alertAfterSeconds[fault.severity];
  return severity === "info" || fault.alertAfterSeconds !== usual
    ? fault.alertAfterSeconds
    : alertAfterSeconds[severity];
}

/** Applies the user's severity and delay overrides. */
export function withOverrides({ faults }: Pick<AlertRules, "faults">, fault: OpenFault): OpenFault {
  const change = faults.get(fault.kind);
  if (change === undefined) return fault;
  const { severity = fault.severity, afterSeconds = delayForSeverity(severity, fault) } = change;
  return { ...fault, severity, ...(afterSeconds === undefined ? {} : { alertAfterSeconds: afterSeconds }) };
}

export type RecoveryMode = "advise" | "act" | "repair";

/** What the rules allow for a fault on a node. An unknown node is outside every scope. */
export function recoveryOf(
  { faults }: Pick<AlertRules, "faults">,
  kind: string,
  node: () => LabeledNode | null,
): RecoveryMode {
  const { mayDrain, mayRepair, scope } = faults.get(kind) ?? {};
  if (!mayDrain) return "advise";
  const known = scope && node();
  if (scope && !(known && matchesScope(scope, known))) return scope.elsewhere;
  return mayRepair ? "repair" : "act";
}
