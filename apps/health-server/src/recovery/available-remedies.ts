import type { RecoveryMemory } from "@ringrift/protocol";
import type { SchedulerReader } from "@ringrift/scheduler/internal";
import type { ManualParts } from "./manual-repairs.ts";
import { repairableNodes } from "./repairable-nodes.ts";

interface Access {
  readonly at: number;
  /** For each scheduler that permits drains, whether it can reboot nodes. */
  readonly schedulers: ReadonlyMap<string, boolean>;
}

const recheckSeconds = 300;

/** On the leader: finds out whether `ringrift drain` and `repair` would work, so that no advice names them in vain. */
export class AvailableRemedies {
  readonly #parts: ManualParts;
  #access: Access | undefined;

  constructor(parts: ManualParts) {
    this.#parts = parts;
  }

  /** Queries the schedulers once, and after that only while a node is faulty. */
  async tick(): Promise<void> {
    const { cluster, inventory } = this.#parts;
    const { isKnown, schedulable = [], drains, remedies: before } = cluster.recovery();
    const at = cluster.wallSeconds();
    // Published before the query, during which this server can lose its leadership.
    const remedies = this.#current();
    if (JSON.stringify(remedies) !== JSON.stringify(before))
      cluster.setRecovery({ ...cluster.recovery(), remedies }, []);
    const hasFaults = (): boolean =>
      schedulable.length > 0 ||
      drains.some(({ node }) => cluster.orchestrator.getNodeHealth(node)?.state === "unhealthy");
    const isDue =
      this.#access === undefined
        ? isKnown || schedulable.length > 0
        : Math.abs(at - this.#access.at) >= recheckSeconds && hasFaults();
    if (!isDue) return;
    // The drain listing reports scheduler outages.
    const entries = await Promise.all(inventory.schedulers.map((each) => accessTo(each).catch(() => [])));
    this.#access = { at, schedulers: new Map(entries.flat()) };
  }

  #current(): RecoveryMemory["remedies"] {
    const { cluster, limits, hostsServer } = this.#parts;
    const schedulers = this.#access?.schedulers;
    if (schedulers === undefined || schedulers.size === 0) return undefined;
    const recovery = cluster.recovery();
    const { schedulable = [], drains, policies = [] } = recovery;
    if (schedulable.length + drains.length === 0) return { repairable: [] };
    // Servers cannot see a node's rebootCommand, but a site that enables repairs has a reboot method.
    const usesRepairs = policies.some((policy) => policy.recovery === "repair");
    return {
      repairable: repairableNodes({
        recovery,
        alerts: cluster.alerts() ?? [],
        nodeOf: (id) => cluster.orchestrator.getNodeHealth(id),
        canReboot: (node, scheduler) =>
          (usesRepairs || schedulers.get(scheduler) === true) && !hostsServer(node),
        maxDrains: limits.lastReturn,
      }),
    };
  }
}

async function accessTo(reader: SchedulerReader): Promise<(readonly [string, boolean])[]> {
  if ((await reader.access())?.problem !== null) return [];
  const warnings = await reader.rebootWarnings?.();
  return [[reader.scheduler, warnings?.every(({ preventsReboot }) => !preventsReboot) ?? false]];
}
