import { type Drain, errorText, type RecoveryMemory } from "@ringrift/protocol";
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
  if (listed.state === undefined || listed.repairBoot === undefined) return listed;
  const { state: _, ...drain } = listed;
  const repair = cluster.recovery().repairs?.find(({ alert }) => alert === drain.alert);
  // An operator undrained it during the reboot.
  if (repair !== undefined && !isOpen(repair)) return { ...listed, alert: null, repairBoot: undefined };
  try {
    const found = await inventory.read(drain.node, [scheduler]);
    if (found?.down?.alert !== drain.alert) return listed;
    assertLeader();
    await inventory.drain(found, drain);
    log("info", `${drain.node} drained again: its reboot exceeded Slurm's ResumeTimeout`);
    return drain;
  } catch (error) {
    log("warn", errorText(error));
    return listed;
  }
}
