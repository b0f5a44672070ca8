// core: pure
// Separate from the usage schema, which the dashboard must not load.

/** A GPU-second counts in the first class that fits. */
export const usageClasses = ["unknown", "unavailable", "free", "hung", "idle", "inUse"] as const;

export type UsageClass = (typeof usageClasses)[number];

export const usageGroupings = ["job", "user", "node", "fault"] as const;

export type UsageGrouping = (typeof usageGroupings)[number];

export const reliabilityGroupings = ["fault", "rack", "model", "node"] as const;

export type ReliabilityGrouping = (typeof reliabilityGroupings)[number];

/** A reliability report gives no average, median or share of fewer faults, returns or interruptions. */
export const minReliabilitySample = 5;
