import { now } from "@ringrift/health-server/test-kit";
import { catalogEntry } from "@ringrift/protocol/internal";
import { type Fault, outage } from "../world/faults.ts";
import type { Host } from "../world/host.ts";
import type { World } from "../world/world.ts";
import { policyOf, pollSeconds, raceSeconds } from "./automation.ts";

/** The time bounds of docs/reference/guarantees.md, in seconds. */
export const bounds = {
  /** From the end of an alert's delay until every server shows it. */
  display: 10,
  delivery: 90,
  /** From the shutdown of several nodes until their alert. */
  shutdown: 300,
  /** From the end of a flapping fault until its alert resolves. */
  flapping: 600,
} as const;

/** Something that is wrong for long enough to have a firing critical alert. */
export interface Problem {
  readonly name: string;
  /** The same object for as long as it lasts. */
  readonly identity: unknown;
  readonly hosts: readonly Host[];
  /** Neither silenced nor acknowledged. */
  readonly needsAttention: boolean;
  /** Whether the text of an alert or notification reports it. */
  isReportedBy(text: string): boolean;
}

/** Marks the faults that a leader has had the time to alert on. */
export function confirmFaults(world: World): void {
  for (const host of world.hosts)
    for (const fault of host.faults) {
      const { type, criticalSince, clearedAt } = fault;
      const visibleSince = type === outage ? 0 : host.agent.reportingSince;
      const since = Math.max(criticalSince ?? now(), visibleSince, world.servers.leaderSince, host.removedAt);
      if (clearedAt === null && now() - since > type.delaySeconds + bounds.display) fault.confirmedAt = now();
    }
}

export function problemsOf(world: World): Problem[] {
  const members = world.hosts.filter(({ isMember }) => isMember);
  const ofFaults = members.flatMap((host) =>
    host.faults
      .filter(
        (fault) =>
          fault.confirmedAt > host.removedAt && (fault.clearedAt === null || isHeld(world, host, fault)),
      )
      .filter(({ type }) => type !== outage || !isInRepairReboot(world, host))
      .map((fault) => faultProblem(world, host, fault)),
  );
  return [...ofFaults, ...shutdownProblem(world, members)];
}

/** A reboot has hidden the fault, and the node has or awaits an automatic drain. */
export function isHeld(world: World, host: Host, fault: Fault): boolean {
  const { scheduler } = world;
  const { isHidden, reportedAt, drainedAt = Number.NEGATIVE_INFINITY } = fault;
  const isCause = scheduler.changedAt(host) - drainedAt < raceSeconds;
  return (
    ((isHidden || isCause) && reportedAt > host.removedAt && scheduler.hasManagedDrain(host)) ||
    awaitsDrain(world, host, fault)
  );
}

/** A reboot has hidden the fault before its policy drained the node, and no operator has drained or undrained it. */
export function awaitsDrain({ scheduler, servers, setup }: World, host: Host, fault: Fault): boolean {
  const changedAt = scheduler.changedAt(host);
  const undrainSeenAt =
    changedAt && Math.max(changedAt, scheduler.outage.until, servers.leaderSince) + pollSeconds;
  return (
    fault.isHidden &&
    fault.reportedAt > host.removedAt &&
    host.schedulerName !== null &&
    policyOf(setup, fault, host) !== "advise" &&
    scheduler.drainOf(host) === null &&
    undrainSeenAt < fault.since
  );
}

/** A repair reports the outage of a node that it has rebooted as its own failure. */
function isInRepairReboot({ scheduler }: World, host: Host): boolean {
  return scheduler.isInRepair(host) && host.agent.hasApprovedReboot;
}

export function mentions(text: string, { id }: Host): boolean {
  return new RegExp(`${id}(?![.]\\w)`).test(text);
}

function faultProblem({ operator, hosts }: World, host: Host, fault: Fault): Problem {
  const { type, component } = fault;
  // An incident outlasts the recovery of its other members by 2 minutes, and longer without a leader.
  const isShared =
    hosts.filter((peer) =>
      peer.faults.some(
        ({ subject, clearedAt }) =>
          subject === fault.subject && now() - (clearedAt ?? now()) < bounds.flapping,
      ),
    ).length >= 3;
  const isOfGroup = (kind: string): boolean =>
    kind === "shared_fault" ? isShared && type.kind === "port_down" : type === outage;
  const isAcknowledged = operator.acknowledgements.some(
    ({ node, kind, at }) =>
      (node === null ? isOfGroup(kind) : node === host.id && kind === type.kind) &&
      host.faults.some(
        (earlier) =>
          earlier.type.kind === type.kind && earlier.subject === fault.subject && earlier.since <= at,
      ),
  );
  const isSilenced = now() < operator.silencedUntil(host, type.kind) + bounds.display;
  return {
    name: `${type.kind} ${component} on ${host.id}`,
    identity: fault,
    hosts: [host],
    needsAttention: !isAcknowledged && !isSilenced,
    isReportedBy: (text) => {
      const isParent =
        text.includes("nodes_down_together") || (text.includes("node_down") && mentions(text, host));
      if (host.absence !== undefined && isParent) return true;
      if (
        isShared &&
        new RegExp(`${component} ${type.text} on .* in (rack ${host.rack}|the cluster)`).test(text)
      )
        return true;
      const isCounted = text.includes(` of 8 GPUs ${catalogEntry(type.kind)?.plural}`);
      if (!isCounted && !text.includes(type.text.replace(/^needs | \(.*/g, ""))) return false;
      return / \d+ more/.test(text) || (mentions(text, host) && (text.includes(component) || isCounted));
    },
  };
}

function shutdownProblem({ scheduler, servers, operator }: World, members: readonly Host[]): Problem[] {
  const hosts = members.filter((host) => {
    const { how, isPlanned, since = now() } = host.absence ?? {};
    const knownSince = Math.max(
      since,
      host.removedAt,
      servers.leaderSince,
      scheduler.knownUndrainedSince(host),
    );
    return how === "left" && !isPlanned && now() - knownSince > bounds.shutdown;
  });
  if (hosts.length < 3 && (hosts.length < 2 || hosts.length < members.length / 2)) return [];
  // A node that shuts down while no server is running counts as down.
  const unobserved = hosts.filter(
    ({ absence }) => absence && servers.wereAllDown(absence.since, absence.since),
  );
  const isAcknowledged = operator.acknowledgements.some(
    ({ node }) => node === null || unobserved.some(({ id }) => id === node),
  );
  const isSilenced = hosts.every((host) => now() < operator.silencedUntil(host) + bounds.display);
  return [
    {
      name: `the shutdown of ${hosts.map(({ id }) => id).join(", ")}`,
      identity: hosts[0]?.absence,
      hosts,
      needsAttention: !isAcknowledged && !isSilenced,
      isReportedBy: (text) =>
        text.includes("nodes_down_together") ||
        (text.includes("node_down") && unobserved.some((host) => mentions(text, host))),
    },
  ];
}

/** Measures for how long conditions have held in consecutive samples. */
export class Durations {
  #since: ReadonlyMap<unknown, number> = new Map();

  /** Takes those that hold now, and returns those that have held for longer than this. */
  exceeding<Item extends { readonly identity: unknown }>(seconds: number, items: readonly Item[]): Item[] {
    this.#since = new Map(items.map(({ identity }) => [identity, this.#since.get(identity) ?? now()]));
    return items.filter(({ identity }) => now() - (this.#since.get(identity) ?? 0) > seconds);
  }
}
