import type { Drain, RecoveryMemory } from "@ringrift/protocol";
import { asRepairDrain, errorText, isRebooting } from "@ringrift/protocol/internal";
import type { SchedulerInventory, SchedulerReader } from "@ringrift/scheduler/internal";
import type { RecoveryNode } from "../core/node-signs.ts";
import { isOpen, isRebootPending } from "../core/return-gate.ts";

type Leader = {
  readonly inventory: SchedulerInventory;
  readonly cluster: { recovery(): RecoveryMemory; fleet(): readonly RecoveryNode[] };
  readonly assertLeader: () => void;
  readonly log: (level: "info" | "warn", text: string) => void;
  readonly wallSeconds: () => number;
};

/** The nodes that a repair is rebooting, even if it has since been canceled. */
export function rebootingNodes({ cluster, wallSeconds }: Leader): readonly string[] {
  const { repairs = [] } = cluster.recovery();
  const bootOf = (node: string): string | null | undefined =>
    cluster.fleet().find(({ id }) => id === node)?.bootId;
  return repairs
    .filter(
      (repair) =>
        isRebooting(repair) ||
        // The first check avoids listing the fleet for old repairs.
        (repair.state === "canceled" &&
          isRebootPending(repair, undefined, wallSeconds()) &&
          isRebootPending(repair, bootOf(repair.node), wallSeconds())),
    )
    .map(({ node }) => node);
}

/**
 * When a reboot exceeds ResumeTimeout, Slurm before 23.11.6 replaces the drain with `down`. With ReturnToService=2, the
 * node would then accept jobs as soon as it has booted. This drains it again, and returns other drains unchanged.
 */
export async function restoreDrain(
  listed: Drain,
  scheduler: SchedulerReader,
  leader: Leader,
): Promise<Drain> {
  const { cluster, inventory, assertLeader, log } = leader;
  if (listed.state === undefined) return listed;
  const { alert: id, repairBoot } = asRepairDrain(listed);
  const { drains, repairs } = cluster.recovery();
  const before = drains.find(({ node }) => node === listed.node);
  const isTakenOver = repairBoot === undefined;
  if (isTakenOver && !(wasDropped(listed, before) && rebootingNodes(leader).includes(listed.node)))
    return listed;
  const repair = repairs?.find(({ alert }) => alert === id);
  // An operator undrained it during the reboot.
  if (repair !== undefined && !isOpen(repair))
    return { ...listed, alert: null, repairBoot: undefined, manualRepair: undefined };
  const { state: _, ...down } = listed;
  // The adapter omits a `recovery: act` mark, and a manual repair can have started from one.
  const drain = isTakenOver ? down : { ...down, alert: down.alert ?? before?.alert ?? null };
  try {
    const found = await inventory.read(drain.node, [scheduler]);
    if (found?.down?.reason !== listed.reason || asRepairDrain(found.down).alert !== id) return listed;
    assertLeader();
    // Slurm's user must not become the owner of a drain that was set directly.
    await inventory.drain(found, { ...drain, by: drain.owner ?? "" });
    log("info", `${drain.node} drained again: its reboot exceeded Slurm's ResumeTimeout`);
    return drain;
  } catch (error) {
    log("warn", errorText(error));
    // Without a mark, only the previous listing tells the next attempt that there was a drain.
    return isTakenOver ? drain : listed;
  }
}

/** Slurm keeps the reason of a rebooting node that an operator undrains, so the reason alone proves nothing. */
function wasDropped({ state, reason }: Drain, before: Drain | undefined): boolean {
  return (
    state === "down" &&
    reason.includes("reboot timed out") &&
    before !== undefined &&
    before.state === undefined
  );
}
