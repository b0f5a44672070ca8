import { checkCluster } from "@ringrift/cli/test-kit";
import { now } from "@ringrift/health-server/test-kit";
import type { NotifiedAlert } from "../world/environment.ts";
import type { Loss } from "../world/service-log.ts";
import type { World } from "../world/world.ts";
import { bounds } from "./expectations.ts";
import type { Guarantee, Sample, Verdicts } from "./guarantee.ts";
import { noticeSeconds } from "./observation.ts";

const delaySeconds = 180;
/** A group's recovery, the wait before a resolved notification, and the delivery. */
const closingSeconds = noticeSeconds + 60 + 120 + bounds.delivery;
const schedulerText = /Slurm is not responding|out of service|stranded/;

/** The scheduler's outages are shown and notified in time. They and the alerts of lost nodes close only when they have ended. */
export const schedulerMonitoring: Guarantee = (world, verdicts) => ({
  onSample: (sample) => {
    checkOutage(world, sample, verdicts);
    const { scheduler, service, servers, receivers, hosts } = world;
    if (hosts.some((host) => service.isLost(host))) return;
    const changes = hosts.flatMap((host) => [scheduler.changedAt(host), host.absences.at(-1)?.until ?? 0]);
    const ends = [...changes, ...[...service.losses, scheduler.outage].map(({ until }) => until ?? now())];
    const ofReceivers = receivers.map(({ outage }) => outage.until);
    if (now() - Math.max(...ends, ...ofReceivers, servers.leaderSince) < closingSeconds) return;
    const open = sample.alerts?.find(
      ({ state, quietSince, summary }) =>
        state === "firing" && quietSince === undefined && schedulerText.test(summary),
    );
    if (open !== undefined) verdicts.violated(`"${open.summary}" is still firing.`);
    if (hosts.every((host) => scheduler.drainOf(host)?.alert === null))
      verdicts.exercised("all nodes drained by operators", world);
  },
  onEffect: (effect) => {
    if (effect.type !== "notification") return;
    for (const alert of effect.payload.data.alerts) {
      if (alert.resolution !== "recovered" || !schedulerText.test(alert.summary)) continue;
      verdicts.exercised("closing notifications", alert.id);
      if (!hasRecovered(world, alert)) verdicts.violated(`"${alert.summary}" is closed as recovered.`);
    }
  },
});

/** How many times an alert of this kind can have begun. Undefined for the alerts of other features. */
export function schedulerIncidents(
  { scheduler, service, servers, operator }: World,
  node: string | null,
  kind: string,
): number | undefined {
  const hasLasted = ({ since, until }: Pick<Loss, "since" | "until">): boolean =>
    Math.min(until ?? now(), now()) - since >= delaySeconds - noticeSeconds;
  // A poll can miss a short gap between two periods.
  if (kind === "scheduler_unresponsive") {
    const { periods, until } = scheduler.outage;
    return hasLasted({ since: periods[0]?.since ?? now(), until }) ? periods.length : 0;
  }
  if (kind !== "node_out_of_service" && kind !== "nodes_out_of_service") return undefined;
  const removals = service.losses.filter(({ host }) => node === null || host.id === node);
  // The end of a loss can go unnoticed for a poll interval, or while the scheduler cannot be read.
  const isUnknown =
    scheduler.outage.periods.length > 0 || servers.crashes.length + servers.handovers.length > 0;
  const whole = {
    since: removals[0]?.since ?? now(),
    until: Math.max(0, ...removals.map(({ until }) => until ?? now())),
  };
  if (!isUnknown && !hasLasted(whole)) return 0;
  // Each change of a node's own alerts or silences can end this one and begin another.
  return removals.reduce(
    (sum, { host }) =>
      sum + 1 + host.absences.length + host.faults.length + Number(operator.silencedUntil(host) > 0),
    0,
  );
}

function hasRecovered({ scheduler, service }: World, { node, kind }: NotifiedAlert): boolean {
  if (kind === "scheduler_unresponsive") return scheduler.outage.periods.some(({ until }) => until < now());
  return service.resumed.some(({ id }) => (node ?? id) === id);
}

function checkOutage(world: World, sample: Sample, verdicts: Verdicts): void {
  const { scheduler, servers, operator } = world;
  const period = scheduler.outage.periods.at(-1);
  if (period === undefined || period.until < now()) return;
  if (operator.acknowledgements.some(({ kind }) => kind === "scheduler_unresponsive")) return;
  // A scheduler is in use only while it has listed a current node.
  if (!world.hosts.some(({ schedulerName, removedAt }) => schedulerName !== null && removedAt === 0)) return;
  const overdue = now() - Math.max(period.since, servers.leaderSince) - delaySeconds - noticeSeconds;
  if (overdue < bounds.display) return;
  verdicts.exercised("outages", period);
  if (sample.alerts !== null && sample.status.automation?.obstacle === undefined)
    verdicts.violated(`${sample.server} shows no obstacle to automation.`);
  expectCritical(world, sample, verdicts, /Slurm is not responding/, overdue);
}

function expectCritical(
  { receivers }: World,
  { status, dashboard, server }: Sample,
  { violated }: Verdicts,
  text: RegExp,
  overdueSeconds: number,
): void {
  // A server without contact to its peers claims nothing.
  if (status.headline.severity === "unknown") return;
  const areCritical = checkCluster(status).exitCode === 2 && dashboard.headline.severity === "critical";
  if (!areCritical) violated(`Despite ${text}, ${server} says "${status.headline.text}".`);
  for (const { name, open, outage } of receivers) {
    if (Math.min(overdueSeconds, now() - outage.until) < bounds.delivery) continue;
    if (!open.some((item) => item.isCritical && text.test(item.text)))
      violated(`${text} is not open in ${name}.`);
  }
}
