// core: pure
import type { AlertRow, Drain, LeaderView } from "@ringrift/protocol";

/** Why no node is usable, as far as the scheduler's state explains it. */
export interface LostCapacity {
  /** For the headline: "3 drained by operators". */
  readonly causes: readonly string[];
  /** A fault or the scheduler took the last usable node, and nobody has acknowledged or silenced that. */
  readonly isCritical: boolean;
}

export function lostCapacity({ counts, recovery }: LeaderView, alerts: readonly AlertRow[]): LostCapacity {
  if (counts.takeWork > 0 || counts.total === 0) return { causes: [], isCritical: false };
  const open = alerts.filter(({ state, quietSince }) => state !== "resolved" && quietSince === undefined);
  const removals = open.filter(({ kind }) => kind === "node_out_of_service");
  const removed = new Set(removals.map(({ node }) => node));
  const drains = (recovery?.drains ?? []).filter(
    ({ node, state }) => state === undefined && !removed.has(node),
  );
  const automatic = drains.filter(({ alert }) => alert !== null);
  const faulty = new Set(open.filter(({ severity }) => severity === "critical").map(({ node }) => node));
  // Slurm can have drained a faulty node by itself.
  const manual = drains.filter(({ node, alert }) => alert === null && !faulty.has(node));
  const handled = new Set(open.filter((row) => row.acknowledged ?? row.silenced).map(({ node }) => node));
  const muted = new Set<string | null>(
    open.flatMap((row) => ((row.acknowledged ?? row.silenced) ? row.id : [])),
  );
  const isAfterMaintenance = ({ since }: Pick<Drain, "since">): boolean =>
    manual.every((drain) => (drain.since ?? 0) <= (since ?? 0));
  const counted = (count: number, text: string): string[] => (count === 0 ? [] : [`${count} ${text}`]);
  return {
    causes: [
      ...counted(manual.length, "drained for planned work"),
      ...counted(automatic.length, "drained for faults"),
      ...counted(removed.size, "out of service in the scheduler"),
    ],
    isCritical:
      removals.some(
        (row) => !handled.has(row.node) && !muted.has(row.explainedBy) && isAfterMaintenance(row),
      ) || automatic.some((drain) => !handled.has(drain.node) && isAfterMaintenance(drain)),
  };
}
