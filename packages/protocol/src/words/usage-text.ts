// core: pure

/** A GPU-second counts in the first class that fits. */
export const usageClasses = ["unknown", "unavailable", "free", "hung", "idle", "inUse"] as const;
export type UsageClass = (typeof usageClasses)[number];

export const usageGroupings = ["job", "user", "node", "fault"] as const;
export type UsageGrouping = (typeof usageGroupings)[number];

export const usageLabels: Readonly<Record<UsageClass, string>> = {
  unknown: "Unknown",
  unavailable: "Unavailable",
  free: "Free",
  hung: "Hung",
  idle: "Allocated, idle",
  inUse: "In use",
};

/** GPU-hours or a cost, such as `1,204`, `31.5` or `0.04`. A small amount is never shown as 0. */
export function amountText(amount: number): string {
  if (amount > 0 && amount < 0.005) return "<0.01";
  return amount.toLocaleString("en-US", { maximumFractionDigits: amount >= 100 ? 0 : amount >= 10 ? 1 : 2 });
}
