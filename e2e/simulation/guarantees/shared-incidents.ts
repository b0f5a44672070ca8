import { now } from "@ringrift/health-server/test-kit";
import { type Fault, faultTypes } from "../world/faults.ts";
import type { Host } from "../world/host.ts";
import type { World } from "../world/world.ts";
import { bounds, Durations } from "./expectations.ts";
import type { Guarantee } from "./guarantee.ts";

/** The documented 5 minutes, less the time that a report can take. */
const windowSeconds = 280;
/** After this time, a node that has not recovered with the others has its own alert. */
const followSeconds = 120;
/** The default check interval, by which nodes can notice one failure apart, and a few seconds. */
const togetherSeconds = 35;

interface RackFailure {
  readonly identity: Fault;
  readonly name: string;
  readonly hosts: readonly Host[];
  readonly faults: readonly Fault[];
}

/** A port that fails in a whole rack is one alert and one PagerDuty incident, causes no reboot, and is not held against the nodes. */
export const sharedIncidents: Guarantee = (world, { exercised, violated }) => {
  const ungrouped = new Durations();
  const counted = new Durations();
  const rebooted = new Set<Host>();
  const pager = world.receivers.find(({ name }) => name === "pagerduty");
  let notifications = 0;
  function checkPages({ name, faults, identity }: RackFailure): void {
    const incidents = pager?.open.filter(({ text }) => text.includes(identity.component)) ?? [];
    if (incidents.length > 1) violated(`${name} has opened ${incidents.length} PagerDuty incidents.`);
    const starts = faults.map(({ since }) => since);
    if (Math.max(...starts) - Math.min(...starts) > togetherSeconds) return;
    exercised("rack failures within one check interval", identity);
    if (notifications > 1) violated(`${name} was notified ${notifications} times.`);
  }
  return {
    onEffect: (effect) => {
      if (effect.type === "reboot") rebooted.add(world.host(effect.node));
      if (effect.type !== "notification" || effect.payload.data.reason === "reminder") return;
      if (effect.payload.data.alerts.some(({ summary }) => summary.includes(faultTypes.portDown.text)))
        notifications += 1;
    },
    onSample: ({ alerts, server }) => {
      const failures = rackFailures(world);
      const innocent = failures.flatMap((failure) =>
        failure.hosts
          .filter((host) => hasNoOwnFault(host, failure) && !world.scheduler.repairRequests.has(host))
          .map((host) => ({ identity: host })),
      );
      for (const host of rebooted)
        if (innocent.some(({ identity }) => identity === host))
          violated(`${host.id} was rebooted for a rack failure.`);
      if (alerts === null || now() - world.servers.leaderSince < bounds.delivery) return;
      const active = failures.filter(({ faults }) => faults.every(({ clearedAt }) => clearedAt === null));
      for (const { identity } of active) exercised("rack failures", identity);
      active.filter((failure) => isOnlyTrouble(world, failure)).forEach(checkPages);
      const split = active.filter(({ hosts, identity: { subject } }) => {
        const own = alerts.filter(
          (alert) => alert.subject === subject && hosts.some(({ id }) => id === alert.node),
        );
        return !alerts.some(
          ({ id, kind }) => kind === "shared_fault" && own.every(({ explainedBy }) => explainedBy === id),
        );
      });
      for (const { name } of ungrouped.exceeding(bounds.display, split))
        violated(`${server} does not list ${name} as one incident.`);
      for (const { identity } of innocent)
        if (world.scheduler.drainOf(identity)?.alert)
          exercised("nodes drained before their incident", identity);
      const past = world.servers.running.find(({ id }) => id === server)?.overview.recovery().past ?? [];
      const offenders = innocent.filter(({ identity }) =>
        past.some(({ node, drainedAt }) => node === identity.id && drainedAt.length > 0),
      );
      for (const { identity } of counted.exceeding(bounds.delivery, offenders))
        violated(`A rack failure counts against ${identity.id}.`);
    },
  };
};

/** Including past ones. A leader must have seen the first failure of the port on all hosts at once. */
function rackFailures(world: World): RackFailure[] {
  return [...Map.groupBy(world.hosts, ({ rack }) => rack)].flatMap(([rack, hosts]) => {
    const isDisturbed = ({ removedAt, absences }: Host): boolean =>
      removedAt > 0 || absences.some(({ isPlanned }) => !isPlanned);
    if (hosts.length < 3 || hosts.some(isDisturbed)) return [];
    const ports = hosts.flatMap(({ faults }) => faults.filter(({ type }) => type === faultTypes.portDown));
    return [...Map.groupBy(ports, ({ component }) => component)].flatMap(([port, faults]) => {
      const starts = faults.map(({ since }) => since);
      const due = Math.max(...starts) + faultTypes.portDown.delaySeconds + bounds.display;
      const isShared =
        hosts.every((host) => faults.filter((fault) => host.faults.includes(fault)).length === 1) &&
        Math.max(...starts) - Math.min(...starts) < windowSeconds &&
        faults.every(({ confirmedAt }) => confirmedAt > due);
      return isShared ? { identity: faults[0] as Fault, name: `${port} in ${rack}`, hosts, faults } : [];
    });
  });
}

/** Other faults, muted alerts, outages and leader changes can regroup or repeat notifications. */
function isOnlyTrouble({ hosts, operator, receivers, servers }: World, { faults }: RackFailure): boolean {
  return (
    hosts.every(
      (host) =>
        host.faults.every((fault) => faults.includes(fault)) &&
        operator.silencedUntil(host, "port_down") === 0,
    ) &&
    operator.acknowledgements.length + servers.crashes.length + servers.leaderlessUntil === 0 &&
    receivers.every(({ outage }) => outage.until === 0)
  );
}

function hasNoOwnFault(host: Host, { faults }: RackFailure): boolean {
  const firstRecovery = Math.min(...faults.map(({ clearedAt }) => clearedAt ?? now()));
  return host.faults.every(
    (fault) =>
      faults.includes(fault) && (fault.clearedAt ?? now()) - firstRecovery < followSeconds - bounds.display,
  );
}
