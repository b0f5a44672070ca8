import { checkCluster } from "@ringrift/cli/test-kit";
import { now } from "@ringrift/health-server/test-kit";
import type { NotifiedAlert } from "../world/environment.ts";
import type { Removal } from "../world/scheduler.ts";
import type { World } from "../world/world.ts";
import { bounds, mentions } from "./expectations.ts";
import type { Guarantee, Sample, Verdicts } from "./guarantee.ts";

const delaySeconds = 180;
/** A poll interval and a timeout. */
const noticeSeconds = 35;
/** A group's recovery, the wait before a resolved notification, and the delivery. */
const closingSeconds = noticeSeconds + 60 + 120 + bounds.delivery;
const schedulerText = /Slurm is not responding|out of service/;

/** The scheduler's outages and removals are shown and notified in time, and closed only when they have ended. */
export const schedulerMonitoring: Guarantee = (world, verdicts) => ({
  onSample: (sample) => {
    checkOutage(world, sample, verdicts);
    checkRemovals(world, sample, verdicts);
    const { scheduler, servers, receivers, hosts } = world;
    const ends = [...scheduler.removals, scheduler.outage].map(({ until }) => until ?? now());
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
  { scheduler }: World,
  node: string | null,
  kind: string,
): number | undefined {
  const hasLasted = ({ since, until }: Pick<Removal, "since" | "until">): boolean =>
    Math.min(until ?? now(), now()) - since >= delaySeconds - noticeSeconds;
  // A poll can miss a short gap between two periods.
  if (kind === "scheduler_unresponsive") {
    const { periods, until } = scheduler.outage;
    return hasLasted({ since: periods[0]?.since ?? now(), until }) ? periods.length : 0;
  }
  if (kind !== "node_out_of_service" && kind !== "nodes_out_of_service") return undefined;
  const removals = scheduler.removals.filter(({ host }) => node === null || host.id === node);
  // While the scheduler cannot be read, the end of a removal goes unnoticed.
  const isUnknown = scheduler.outage.periods.length > 0;
  if (!isUnknown && !hasLasted({ since: removals[0]?.since ?? now(), until: removals.at(-1)?.until ?? null }))
    return removals.some(hasLasted) ? removals.length : 0;
  // A group can form again after its nodes were down.
  return removals.reduce((sum, { host }) => sum + 1 + (node === null ? host.absences.length : 0), 0);
}

function hasRecovered({ scheduler }: World, { node, kind }: NotifiedAlert): boolean {
  if (kind === "scheduler_unresponsive") return scheduler.outage.periods.some(({ until }) => until < now());
  return scheduler.removals.some(({ host, isResumed }) => isResumed && (node === null || host.id === node));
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

function checkRemovals(world: World, sample: Sample, verdicts: Verdicts): void {
  const { scheduler, servers, operator, hosts, receivers } = world;
  const acknowledgedAt = operator.acknowledgements.at(-1)?.at ?? 0;
  const unexplained = scheduler.removals.filter(
    ({ host, since, until }) =>
      until === null &&
      since > acknowledgedAt &&
      host.isMember &&
      operator.silencedUntil(host) === 0 &&
      host.faults.every(({ type }) => type.kind === "node_down"),
  );
  const knownSeconds = ({ host, since }: Removal): number => {
    const back = host.absences.map(
      ({ until }) => (until ?? now()) + (host.absences.length > 1 ? bounds.flapping : 0),
    );
    // What was known before an outage stays known.
    const outage = scheduler.outage.periods.findLast((each) => each.since < since + 3 * delaySeconds);
    const readable = host.absences.length > 0 ? scheduler.outage.until : (outage?.until ?? 0);
    return now() - Math.max(since, host.removedAt, servers.leaderSince, readable, ...back) - noticeSeconds;
  };
  const known = unexplained.filter((removal) => knownSeconds(removal) > bounds.display);
  if (known.length === hosts.length) {
    verdicts.exercised("no usable node", known[0]);
    expectCritical(world, sample, verdicts, /out of service/, 0);
  }
  // A node can wait as long again for a pending group.
  const overdueOf = (removal: Removal): number => knownSeconds(removal) - 2 * delaySeconds;
  const due = known.filter((removal) => overdueOf(removal) > bounds.display);
  for (const removal of due) {
    const { host } = removal;
    verdicts.exercised(host.absences.length > 0 ? "removals after a crash" : "removals", removal);
    if (sample.status.headline.severity === "ok" || sample.dashboard.headline.severity === "ok")
      verdicts.violated(`Despite the removal of ${host.id}, ${sample.server} says OK.`);
    const isOpen = receivers[0]?.open.some(
      ({ text, isCritical }) => /out of service/.test(text) && (isCritical || mentions(text, host)),
    );
    if (!isOpen && overdueOf(removal) > bounds.delivery + 120)
      verdicts.violated(`The removal of ${host.id} is not open in the webhook.`);
  }
  if (due.length < Math.min(3, hosts.length / 2)) return;
  verdicts.exercised("removals of many nodes", due[0]);
  expectCritical(world, sample, verdicts, /out of service/, Math.min(...due.map(overdueOf)));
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
