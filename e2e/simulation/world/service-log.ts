import { now } from "@ringrift/health-server/test-kit";
import { manualRepairMark } from "@ringrift/protocol/internal";
import type { Host } from "./host.ts";
import type { SimulatedScheduler } from "./scheduler.ts";

/** The rules file lists it as planned. */
export const plannedReason = "RMA 4711";

/** A repair begins by saving evidence. */
const evidenceSeconds = 10;

/** A period in which a host was out of service without declared work. */
export interface Loss {
  readonly host: Host;
  readonly since: number;
  until: number | null;
}

interface World {
  readonly hosts: readonly Host[];
  readonly scheduler: SimulatedScheduler;
}

/** Which hosts are really out of service, and why. */
export class ServiceLog {
  readonly losses: Loss[] = [];
  /** The hosts that have been in service after a loss. */
  readonly resumed: Host[] = [];
  /** How often a host has returned to service. */
  returns: number = 0;
  readonly #out = new Set<Host>();
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  tick(): void {
    for (const host of this.#world.hosts) {
      if (this.#world.scheduler.isOutOfService(host)) this.#out.add(host);
      else if (this.#out.delete(host)) this.returns += 1;
      const open = this.losses.find((loss) => loss.host === host && loss.until === null);
      const isLost = this.isLost(host) && !this.isAdvancing(host);
      if (isLost && open === undefined) this.losses.push({ host, since: now(), until: null });
      if (!isLost && open !== undefined) open.until = now();
      const isBack =
        !this.#world.scheduler.isOutOfService(host) && this.losses.some((loss) => loss.host === host);
      if (isBack && !this.resumed.includes(host)) this.resumed.push(host);
    }
  }

  /** Out of service without declared work. Silences and retirement are left to the caller. */
  isLost(host: Host): boolean {
    const { scheduler } = this.#world;
    if (!scheduler.isOutOfService(host) || scheduler.reserved.has(host)) return false;
    if (scheduler.hasManagedDrain(host)) return true;
    const { reason = "" } = scheduler.drainOf(host) ?? {};
    const isDeclared =
      scheduler.originOf(host) === "operator" ||
      reason === plannedReason ||
      reason.startsWith(manualRepairMark);
    return !isDeclared && !scheduler.leaving.has(host);
  }

  /** It is rebooting on request, or emptying or being tested for a repair. */
  isAdvancing(host: Host): boolean {
    const { scheduler } = this.#world;
    const isHandled = scheduler.hasManagedDrain(host) || scheduler.manualRepairOf(host) !== undefined;
    // A node that goes off between the approval of its reboot and its next report looks like one that is booting.
    const hasReturned = host.boots.some(({ id }) => host.agent.reportedBoots.has(id));
    const isBooting = host.agent.hasApprovedReboot && host.absence !== undefined && !hasReturned;
    const isSavingEvidence = now() - (scheduler.manualRepairOf(host)?.at ?? 0) < evidenceSeconds;
    // A repair accepts any boot as its reboot.
    const hasBooted = scheduler.isInRepair(host) && host.boots.some(({ at }) => now() - at < evidenceSeconds);
    return (
      host.isRebootPending ||
      hasBooted ||
      (isHandled && (isSavingEvidence || isBooting || host.jobs > 0 || host.agent.isTesting))
    );
  }
}
