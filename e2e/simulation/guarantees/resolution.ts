import { now } from "@ringrift/health-server/test-kit";
import type { ListedEvent } from "@ringrift/protocol";
import type { AlertList } from "@ringrift/protocol/internal";
import type { NotifiedAlert, WebhookPayload } from "../world/environment.ts";
import type { Host } from "../world/host.ts";
import { alertText } from "../world/receivers.ts";
import type { World } from "../world/world.ts";
import { bounds, Durations, problemsOf } from "./expectations.ts";
import type { Guarantee, Verdicts } from "./guarantee.ts";

type Resolved = Pick<NotifiedAlert, "id" | "node" | "kind" | "subject"> & {
  readonly resolution?: string | undefined;
};

/** A problem keeps its alert, a resolved alert gives the true reason, and each power failure is recorded. */
export const resolution: Guarantee = (world, verdicts) => {
  const unlisted = new Durations();
  function checkResolved(alert: Resolved): void {
    verdicts.exercised(`alerts ${alert.resolution}`, alert.id);
    const mistake = wrongResolution(world, alert);
    if (mistake !== null)
      verdicts.violated(`${alert.kind} on ${alert.node} is resolved as ${alert.resolution}, but ${mistake}.`);
  }
  return {
    onSample: ({ alerts, server }) => {
      if (alerts === null) return;
      const missing = problemsOf(world).filter(
        (problem) => !alerts.some((alert) => problem.isReportedBy(alertText(alert))),
      );
      for (const { name } of unlisted.exceeding(bounds.display, missing))
        verdicts.violated(`${server} lists no alert for ${name}.`);
    },
    onEffect: (effect) => {
      if ((effect.type !== "notification" && effect.type !== "page") || effect.payload.data.reason !== "over")
        return;
      effect.payload.data.alerts.forEach(checkResolved);
      checkSchedulerState(world, effect.payload, verdicts);
    },
    onEnd: async () => {
      const history = await world.operator.request<AlertList>("GET", "/v1/alerts?since=0");
      history?.alerts.filter(({ state }) => state === "resolved").forEach(checkResolved);
      for (const host of world.hosts) await checkReboots(world, host, verdicts);
    },
  };
};

function wrongResolution(world: World, { node, kind, subject, resolution }: Resolved): string | null {
  if (resolution === undefined) return "a reason is required";
  const host = world.hosts.find(({ id }) => id === node);
  const faults = host?.faults.filter((fault) => fault.type.kind === kind && fault.subject === subject) ?? [];
  if (host === undefined || faults.length === 0) return null;
  const hasEnded = faults.some(({ clearedAt, type }) => clearedAt !== null && type.reboot !== "hides");
  if (resolution === "removed") {
    const isUnmonitored =
      host.removedAt > 0 || host.absences.length > 0 || world.scheduler.changedAt(host) > 0;
    return isUnmonitored || hasRelapsed(world, host, faults) ? null : "the node is still monitored";
  }
  if (!hasEnded) return "the fault remains";
  return resolution === "repaired" && host.agent.validatedBoot === "" ? "no validation has passed" : null;
}

/** The documented 5 minutes, less the time in which the leader may miss the fault's return. */
const relapseSeconds = 270;

/** Whether an acknowledged fault returned so late that a new alert replaces its own. */
function hasRelapsed({ operator }: World, host: Host, faults: Host["faults"]): boolean {
  return faults.some(
    ({ since, type }, index) =>
      since - (faults[index - 1]?.clearedAt ?? since) >= relapseSeconds &&
      operator.acknowledgements.some(
        ({ node, kind, at }) => node === host.id && kind === type.kind && at < since,
      ),
  );
}

/** The leader's listing is up to 22 s old, and a delivery takes a few more. */
const listingSeconds = 30;

function checkSchedulerState(
  { hosts, scheduler, servers, receivers }: World,
  { data }: WebhookPayload,
  verdicts: Verdicts,
): void {
  const nodes = new Set(data.alerts.map(({ node }) => node));
  const host = hosts.find(({ id }) => nodes.size === 1 && nodes.has(id));
  if (host === undefined || host.schedulerName === null || host.removedAt > 0 || host.absence) return;
  const changes = [
    scheduler.changedAt(host),
    scheduler.reservedUntil.get(host) ?? 0,
    scheduler.outage.until,
    servers.leaderSince,
    ...host.absences.map(({ until }) => until ?? 0),
  ];
  // A closing notification can be retried long after its nodes were queried.
  if (now() - Math.max(...changes, ...receivers.map(({ outage }) => outage.until)) < listingSeconds) return;
  if (host.isRebootPending) return;
  const expected = scheduler.drainOf(host) === null ? "is in service in Slurm" : "is still out of service";
  verdicts.exercised(`closings of a node that ${expected}`, data);
  if (!data.lines.some((line) => line.includes(expected)))
    verdicts.violated(`"${data.title}" does not say that the node ${expected}: ${data.lines.join(" ")}`);
}

async function checkReboots(
  { operator, servers }: World,
  host: Host,
  { exercised, violated }: Verdicts,
): Promise<void> {
  const path = `/v1/events?name=UNEXPECTED_REBOOT&node=${host.id}`;
  const { events } = (await operator.request<{ events: ListedEvent[] }>("GET", path)) ?? {};
  // The only server is restarting.
  if (events === undefined) return;
  for (const [index, boot] of host.boots.entries()) {
    const records = events.filter(({ data }) => data.bootId === boot.id);
    if (!boot.isUnexpected && records.some(({ data }) => data.wasObserved))
      violated(`The clean reboot into ${boot.id} is recorded as unexpected.`);
    if (records.length > 1 && servers.crashes.length === 0)
      violated(`The reboot into ${boot.id} is recorded twice.`);
    const wasSeen = host.boots
      .slice(Math.max(0, index - 1), index + 1)
      .every(({ id }) => host.agent.reportedBoots.has(id));
    // A power failure cannot be told from the reboot that a repair has requested.
    const isExempt = host.removedAt > 0 || host.agent.hasApprovedReboot || !wasSeen;
    if (!boot.isUnexpected || isExempt || now() - boot.at < bounds.display) continue;
    exercised("unexpected reboots", boot);
    if (records.length === 0) violated(`The unexpected reboot into ${boot.id} is not recorded.`);
  }
}
