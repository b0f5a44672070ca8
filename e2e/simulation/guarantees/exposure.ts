import { now } from "@ringrift/health-server/test-kit";
import type { AlertRow } from "@ringrift/protocol";
import { outage } from "../world/faults.ts";
import type { Host } from "../world/host.ts";
import type { World } from "../world/world.ts";
import { mentions } from "./expectations.ts";
import type { Guarantee } from "./guarantee.ts";
import { alertsAbout, noticeSeconds, ObservedDurations } from "./observation.ts";

const exposedSeconds = 180;
/** An update waits for the group interval. */
const deliverySeconds = 70;

/**
 * A faulty node that can receive jobs reaches the pager, whatever automation plans. Only an acknowledgement that was
 * given since the node was last out of service covers that.
 */
export const exposure: Guarantee = (world, { exercised, violated }) => {
  const { hosts, scheduler, operator, servers } = world;
  const [exposed, contained] = [new ObservedDurations<Host>(world), new ObservedDurations<Host>(world)];
  const containedAt = new Map<Host, number>();
  const pagedAt = new Map<Host, number>();
  function check(host: Host, alerts: readonly AlertRow[]): void {
    const since = containedAt.get(host) ?? 0;
    const acks = operator.acknowledgements.filter(({ node }) => node === host.id || node === null);
    if (acks.some(({ at }) => at > since)) return;
    exercised(since === 0 ? "exposed nodes" : "nodes that were resumed with a fault", host);
    if (acks.length > 0) exercised("lapsed acknowledgements", host);
    if (servers.crashes.length + servers.handovers.length > 2) exercised("exposure across elections", host);
    const isShown = alertsAbout(host, alerts).some(
      ({ severity, acknowledged, automation }) =>
        severity === "critical" && !acknowledged && !automation?.isHandling,
    );
    if (!isShown) violated(`${host.id} is exposed, but no critical alert needs attention.`);
    const isOpen = world.pager.open.some(({ text }) => mentions(text, host) || text.includes(" cluster:"));
    if (!isOpen || (pagedAt.get(host) ?? 0) < since) violated(`${host.id} is exposed, but nobody was paged.`);
  }
  return {
    onEffect: (effect) => {
      if (effect.type !== "page" || effect.payload.data.reason === "over") return;
      const { alerts } = effect.payload.data;
      for (const host of hosts)
        if (alerts.some(({ node }) => node === host.id || node === null)) pagedAt.set(host, now());
    },
    onSample: ({ alerts }) => {
      const faulty = hosts.filter((host) => isFaulty(world, host));
      for (const [host, seconds] of contained.step(faulty.filter((each) => scheduler.isOutOfService(each))))
        if (seconds > noticeSeconds) containedAt.set(host, now());
      for (const host of hosts) if (!faulty.includes(host)) containedAt.delete(host);
      for (const [host, seconds] of exposed.step(faulty.filter((each) => !scheduler.isOutOfService(each))))
        if (seconds >= exposedSeconds + noticeSeconds + deliverySeconds && alerts !== null)
          check(host, alerts);
    },
  };
};

function isFaulty({ operator }: World, host: Host): boolean {
  const isSilenced = (kind: string): boolean => operator.silencedUntil(host, kind) > now() - noticeSeconds;
  if (!host.isMember || host.schedulerName === null || host.absence !== undefined) return false;
  return (
    (host.agent.hasFailedValidation && !isSilenced("validation_failed")) ||
    host.activeFaults.some(
      ({ type, confirmedAt }) => type !== outage && confirmedAt > host.removedAt && !isSilenced(type.kind),
    )
  );
}
