import { now } from "@ringrift/health-server/test-kit";
import { outage } from "../world/faults.ts";
import type { Host } from "../world/host.ts";
import type { World } from "../world/world.ts";
import { raceSeconds } from "./automation.ts";
import { awaitsDrain, bounds, Durations, isHeld } from "./expectations.ts";
import type { Guarantee } from "./guarantee.ts";

/** The failure detector needs this long to suspect a node. */
const detectionSeconds = 4;

/** The automation undrains only its own drains, and only of healthy nodes. A reboot does not spare a node its drain. */
export const safeReturn: Guarantee = (world, { exercised, violated }) => {
  const undrained = new Durations();
  return {
    onEffect: (effect) => {
      if (effect.type === "drain") {
        const host = world.host(effect.node);
        for (const fault of host.faults.filter((each) => awaitsDrain(world, host, each))) {
          fault.drainedAt = now();
          exercised("drains after a reboot", fault);
        }
      }
      if (effect.type !== "undrain") return;
      exercised("automatic undrains", effect);
      const mistake = whyUnfit(world, world.host(effect.node));
      if (mistake !== null) violated(`${effect.node} returned to service, although ${mistake}.`);
    },
    onSample: () => {
      for (const host of world.hosts)
        for (const fault of host.faults)
          if (isHeld(world, host, fault)) exercised("faults hidden by a reboot", fault);
      const due = world.hosts.filter((host) => isDrainDue(world, host)).map((identity) => ({ identity }));
      for (const { identity } of undrained.exceeding(bounds.delivery, due))
        violated(`${identity.id} is in service, although a reboot only hid its fault.`);
    },
  };
};

/** Only where no safety limit can apply: nothing has happened to other nodes, and nothing was drained before. */
function isDrainDue(world: World, host: Host): boolean {
  const { hosts, scheduler, servers, operator } = world;
  const isUndisturbed = (other: Host): boolean =>
    scheduler.changedAt(other) === 0 && (other === host || other.faults.length + other.absences.length === 0);
  return (
    host.absence === undefined &&
    host.faults.some((fault) => awaitsDrain(world, host, fault)) &&
    hosts.every(isUndisturbed) &&
    !operator.isPaused &&
    now() > Math.max(scheduler.outage.until, servers.leaderSince)
  );
}

function whyUnfit(world: World, host: Host): string | null {
  if (now() - world.scheduler.changedAt(host) < raceSeconds) return null;
  if (!world.scheduler.hasManagedDrain(host)) return "its drain was not automatic";
  const hidden = host.faults.find((fault) => isHeld(world, host, fault));
  if (hidden !== undefined) return `a reboot only hid its ${hidden.type.kind}`;
  const graceSeconds = host.activeFaults.some(({ type }) => type === outage) ? detectionSeconds : raceSeconds;
  const active = host.activeFaults.find(
    ({ criticalSince }) => now() - (criticalSince ?? now()) > graceSeconds,
  );
  if (active !== undefined) return `it has ${active.type.kind}`;
  if (host.agent.isTesting) return "its tests are running";
  return world.scheduler.isInRepair(host) && host.agent.validatedBoot !== host.bootId
    ? "it has not passed a validation"
    : null;
}
