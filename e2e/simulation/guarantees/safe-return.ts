import { now } from "@ringrift/health-server/test-kit";
import { outage } from "../world/faults.ts";
import type { Host } from "../world/host.ts";
import type { World } from "../world/world.ts";
import { raceSeconds } from "./automation.ts";
import { isHeld } from "./expectations.ts";
import type { Guarantee } from "./guarantee.ts";

/** The failure detector needs this long to suspect a node. */
const detectionSeconds = 4;

/** The automation undrains only its own drains, and only of healthy nodes. */
export const safeReturn: Guarantee = (world, { exercised, violated }) => ({
  onEffect: (effect) => {
    if (effect.type !== "undrain") return;
    exercised("automatic undrains", effect);
    const mistake = whyUnfit(world, world.host(effect.node));
    if (mistake !== null) violated(`${effect.node} returned to service, although ${mistake}.`);
  },
  onSample: () => {
    for (const host of world.hosts)
      for (const fault of host.faults)
        if (isHeld(world, host, fault)) exercised("faults hidden by a reboot", fault);
  },
});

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
