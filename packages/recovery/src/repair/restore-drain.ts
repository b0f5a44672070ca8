import { type Drain, errorText, type RecoveryMemory } from "@ringrift/protocol";
import { asRepairDrain } from "@ringrift/protocol/internal";
import type { SchedulerInventory, SchedulerReader } from "@ringrift/scheduler/internal";
import { isOpen } from "../core/return-gate.ts";

type Leader = {
  readonly inventory: SchedulerInventory;
  readonly cluster: { recovery(): RecoveryMemory };
  readonly assertLeader: () => void;
  readonly log: (level: "info" | "warn", text: string) => void;
};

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
  const { alert: id, repairBoot } = asRepairDrain(listed);
  if (listed.state === undefined || repairBoot === undefined) return listed;
  const { drains, repairs } = cluster.recovery();
  const { state: _, ...down } = listed;
  // The adapter omits a `recovery: act` mark, and a manual repair can have started from one.
  const drain = {
    ...down,
    alert: down.alert ?? drains.find(({ node }) => node === down.node)?.alert ?? null,
  };
  const repair = repairs?.find(({ alert }) => alert === id);
  // An operator undrained it during the reboot.
  if (repair !== undefined && !isOpen(repair))
    return { ...listed, alert: null, repairBoot: undefined, manualRepair: undefined };
  try {
    const found = await inventory.read(drain.node, [scheduler]);
    if (found?.down === undefined || asRepairDrain(found.down).alert !== id) return listed;
    assertLeader();
    await inventory.drain(found, drain);
    log("info", `${drain.node} drained again: its reboot exceeded Slurm's ResumeTimeout`);
    return drain;
  } catch (error) {
    log("warn", errorText(error));
    return listed;
  }
}
