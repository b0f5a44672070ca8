// For RingRift packages only. These names can change in any version.

export {
  type AlertRule,
  type AlertRules,
  type CapacityRules,
  defaultCapacityRules,
  type EventCondition,
  type FaultOverride,
  matchesScope,
  noRules,
  type ReadingCondition,
  type RecoveryMode,
  recoveryOf,
  withOverrides,
} from "./alert-rule.ts";
export type { NodeEvent } from "./event-faults.ts";
export { matchesConvertedLabel, matchesLabel } from "./label-pattern.ts";
export { type LabeledNode, labelsOf } from "./node-labels.ts";
export { conditionText, readCondition, spanOf } from "./read-condition.ts";
export { bytesText } from "./reading-unit.ts";
export { RuleFaults } from "./rule-faults.ts";
export { loadRulesFile, parseRulesFile } from "./rules-file.ts";
