import { now } from "@ringrift/health-server/test-kit";
import type { AlertRow } from "@ringrift/protocol";
import type { Host } from "../world/host.ts";
import type { World } from "../world/world.ts";
import { mentions } from "./expectations.ts";
import type { Guarantee, Verdicts } from "./guarantee.ts";
import { alertsAbout, noticeSeconds, ObservedDurations } from "./observation.ts";

const [warningSeconds, criticalSeconds, strandedSeconds] = [420, 300, 300];
/** A page waits once for a new leader's reboot delay. */
const rebootDelaySeconds = 720;
const deliverySeconds = 70;

/** Every node that is out of service without declared work is reported, a stranded one with its next step, and many of them page. */
export const capacity: Guarantee = (world, verdicts) => {
  const { hosts, service, scheduler, operator } = world;
  const [idle, low] = [new ObservedDurations<Host>(world), new ObservedDurations<string>(world)];
  const [reportedAt, notifiedAt] = [new Map<Host, number>(), new Map<Host, number>()];
  /** When another alert last stood for the lost capacity. */
  let coveredAt = 0;
  const isSilenced = (host: Host): boolean =>
    [undefined, "gpu_lost", "node_down"].some(
      (kind) => operator.silencedUntil(host, kind) > now() - noticeSeconds,
    );
  function checkNode(host: Host, seconds: number, alerts: readonly AlertRow[]): void {
    // An earlier alert, such as that of an outage, has reported the node until it resolved.
    const hasAlert = alertsAbout(host, alerts).length > 0;
    if (hasAlert) reportedAt.set(host, now());
    const isCovered = !hasAlert && now() - (reportedAt.get(host) ?? 0) < warningSeconds;
    const isMissing = seconds > warningSeconds && !isCovered && checkReported(world, host, alerts, verdicts);
    if (!isMissing) notifiedAt.set(host, now());
    if (now() - Math.max(notifiedAt.get(host) ?? 0, world.servers.leaderSince) > noticeSeconds)
      verdicts.violated(`${host.id} is out of service, and no notification says so.`);
    if (seconds > strandedSeconds + noticeSeconds && scheduler.hasManagedDrain(host))
      checkStranded(world, host, seconds, alerts, verdicts);
  }
  return {
    onSample: ({ alerts }) => {
      const members = hosts.filter(
        ({ removedAt, schedulerName }) => now() - removedAt > noticeSeconds && schedulerName !== null,
      );
      const lost = members.filter(
        (host) => service.isLost(host) && !service.isAdvancing(host) && !isSilenced(host),
      );
      const empty = lost.filter(({ jobs }) => jobs === 0);
      const isLow =
        empty.length === members.length || (empty.length >= 2 && empty.length > members.length / 5);
      const durations = idle.step(lost);
      const [lowSeconds = 0] = low
        .step(isLow && empty.length > 0 ? [empty.map(({ id }) => id).join()] : [])
        .values();
      if (alerts === null || now() < world.servers.leaderSince) return;
      for (const [host, seconds] of durations) checkNode(host, seconds, alerts);
      const isCovered = alerts.some((alert) => standsFor(alert, empty, alerts));
      if (isCovered) coveredAt = now();
      const seconds = Math.min(lowSeconds, isCovered ? lowSeconds : now() - coveredAt);
      if (seconds > criticalSeconds + noticeSeconds) checkCritical(world, empty, seconds, alerts, verdicts);
    },
  };
};

/** @returns whether its notification is missing */
function checkReported(
  { receivers: [chat], scheduler }: World,
  host: Host,
  alerts: readonly AlertRow[],
  { exercised, violated }: Verdicts,
): boolean {
  exercised(`nodes out of service (${scheduler.originOf(host) ?? "down"})`, host);
  const own = alertsAbout(host, alerts);
  if (own.length === 0) violated(`${host.id} is out of service without an alert.`);
  if (own.some(({ acknowledged }) => acknowledged) || now() - (chat?.outage.until ?? 0) < warningSeconds)
    return false;
  return !chat?.open.some(({ text }) => mentions(text, host) || text.includes(" cluster:"));
}

function checkStranded(
  { servers }: World,
  host: Host,
  seconds: number,
  alerts: readonly AlertRow[],
  { exercised, violated }: Verdicts,
): void {
  exercised("stranded nodes", host);
  const own = alertsAbout(host, alerts).filter(({ quietSince }) => quietSince === undefined);
  const handled = own.filter(({ automation }) => automation?.isHandling);
  if (handled.some(({ condition }) => condition === undefined))
    violated(`${host.id} is stranded, but its alert does not say so.`);
  const hasNewLeader = servers.crashes.length + servers.handovers.length > 0;
  if (handled.length > 0 && (!hasNewLeader || seconds > rebootDelaySeconds + noticeSeconds))
    violated(`${host.id} is stranded, but the pager is still waiting for automation.`);
}

/** Whether an existing critical alert, or its notification, is about several of the nodes, or the only one. */
function standsFor(alert: AlertRow, lost: readonly Host[], alerts: readonly AlertRow[]): boolean {
  if (alert.state !== "firing" || alert.severity !== "critical" || alert.kind === "nodes_out_of_service")
    return false;
  const { length } = lost.filter((host) => alertsAbout(host, alerts).includes(alert));
  return alert.condition?.name === "capacity" || (length > 0 && length >= Math.min(2, lost.length));
}

function checkCritical(
  { pager }: World,
  lost: readonly Host[],
  seconds: number,
  alerts: readonly AlertRow[],
  { exercised, violated }: Verdicts,
): void {
  exercised("low capacity", lost[0]);
  const alert =
    alerts.find(({ kind, state }) => kind === "nodes_out_of_service" && state === "firing") ??
    alerts.find((each) => standsFor(each, lost, alerts));
  if (alert === undefined) violated(`${lost.length} nodes are out of service without a critical alert.`);
  else if (!lost.some((host) => mentions(`${alert.node} ${alert.evidence} ${alert.condition?.text}`, host)))
    violated(`"${alert.summary}" names none of the nodes.`);
  else if (
    !alert.acknowledged &&
    seconds > criticalSeconds + noticeSeconds + deliverySeconds &&
    pager.open.length === 0
  )
    violated(`"${alert.summary}" has not reached the pager.`);
}
