import type { SafetyLimits } from "@ringrift/protocol/internal";
import type { RecoveryLimits } from "@ringrift/recovery";
import { recoveryLimits } from "@ringrift/recovery/internal";
import type { AlertRules } from "@ringrift/rules/internal";

const fields = Object.entries({
  maxDrainedRatio: "drainedShare",
  maxDrainedNodes: "drainedNodes",
  maxUnhealthyRatio: "illShare",
  maxUnhealthyNodes: "illNodes",
  maxDrainsPerHour: "drainsPerHour",
  repeatDrainCount: "lastReturn",
  repeatDrainWindowSeconds: "memorySeconds",
  undrainCooldownSeconds: "personSeconds",
  leaderRebootDelaySeconds: "newLeaderSeconds",
} satisfies Record<keyof SafetyLimits, keyof RecoveryLimits>) as [keyof SafetyLimits, keyof RecoveryLimits][];

/** Limits that follow each reload of the rules file, which overrides `base`. A copy of them does not. */
export function liveLimits(rules: () => AlertRules, base?: RecoveryLimits): RecoveryLimits {
  const defaults = { ...recoveryLimits, ...base };
  const limits = { ...defaults };
  for (const [setting, field] of fields)
    Object.defineProperty(limits, field, { get: () => rules().limits?.[setting] ?? defaults[field] });
  return limits;
}

/** The current values, under their names in the API. */
export function reportedLimits(limits: RecoveryLimits): SafetyLimits {
  return Object.fromEntries(
    fields.map(([setting, field]) => [setting, limits[field]]),
  ) as unknown as SafetyLimits;
}
