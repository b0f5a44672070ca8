/** Drills by name: what would have happened if it were real. */
export const drills = {
  xid79: "a GPU falls off the bus",
  xid48: "a GPU has an uncorrectable ECC error",
  xid74: "an NVLink fails",
} as const;
export type DrillName = keyof typeof drills;
export const drillNames: readonly DrillName[] = Object.keys(drills) as DrillName[];

/** Seconds that a drill may last: shorter ones end before they are an alert. */
export const drillSeconds = { least: 20, most: 3600, standard: 60 } as const;

/** True for the test fault of a drill. Nothing is wrong then, so only an alert may follow from it. */
export function isDrill({ kind }: { readonly kind: string }): boolean {
  return kind === "drill";
}
