import { now } from "@ringrift/health-server/test-kit";
import type { AlertRow } from "@ringrift/protocol";
import type { Host } from "../world/host.ts";
import type { Guarantee } from "./guarantee.ts";

const kind = "node_failing_jobs";
const reportSeconds = 180;
/** A poll, and a new leader's wait for the agents. */
const resolveSeconds = 150;
/** The alert of a fault that has returned stays open for 10 minutes. */
const flappingSeconds = 600;
const minFailures = 9;

/** A node that fails the jobs of several users is reported, and stays so until it runs a job or is undrained. No other node is. */
export const failingNodes: Guarantee = (world, { exercised, violated }) => {
  const { scheduler, servers, hosts } = world;
  const { ran, wasBroken } = scheduler.shortJobs;
  const notified = new Set<Host>();
  const undrainedAt = new Map<Host, number>();
  const ids = new Map<string, string>();

  /** The host's latest success or return to service. */
  const clearedAt = (host: Host): number =>
    Math.max(undrainedAt.get(host) ?? 0, ran.get(host)?.findLast((job) => !job.hasFailed)?.endedAt ?? 0);
  const failuresOf = (host: Host, after = 0): readonly number[] =>
    (ran.get(host) ?? []).flatMap(({ hasFailed, user, endedAt }) =>
      hasFailed && user !== "mallory" && endedAt > clearedAt(host) + after ? endedAt : [],
    );
  /** Since when nothing can excuse the host. The leader notices an undrain only at its next poll. */
  function guiltySince(host: Host): number {
    const isClear =
      wasBroken.has(host) &&
      !scheduler.shortJobs.isClusterBroken &&
      scheduler.drainOf(host)?.alert !== null &&
      hosts.every((each) => each.faults.length + each.absences.length === 0) &&
      hosts.every((each) => each === host || !wasBroken.has(each) || failuresOf(each).length >= minFailures);
    return (isClear && failuresOf(host, 15)[minFailures - 1]) || Number.POSITIVE_INFINITY;
  }

  const secondsSince = (at: number): number =>
    now() - Math.max(at, servers.leaderSince, servers.leaderlessUntil, scheduler.outage.until);

  function checkReported(host: Host, alert: AlertRow | undefined): void {
    if (alert === undefined && notified.has(host)) exercised("failing nodes that were cleared", host);
    if (secondsSince(guiltySince(host)) <= reportSeconds) return;
    exercised(scheduler.drainOf(host) ? "failing nodes that stay drained" : "failing nodes", host);
    if (alert === undefined || !notified.has(host)) violated(`${host.id} fails jobs unreported.`);
  }

  function checkFiring(host: Host, { id, returns }: AlertRow): void {
    const limit = resolveSeconds + (returns > 0 ? flappingSeconds : 0);
    if (secondsSince(clearedAt(host)) > limit && failuresOf(host).length === 0)
      violated(`${host.id} is still blamed for old failures.`);
    // Until then, the alert of the previous streak can be open.
    if (now() - clearedAt(host) <= resolveSeconds) return;
    const streak = `${host.id} ${clearedAt(host)}`;
    if ((ids.get(streak) ?? id) !== id) violated(`The alert of ${host.id} changed its ID.`);
    ids.set(streak, id);
  }

  return {
    onEffect: (effect) => {
      if (effect.type === "notification")
        for (const { node, ...alert } of effect.payload.data.alerts)
          if (alert.kind === kind) notified.add(world.host(node ?? ""));
      if (effect.type !== "undrain") return;
      const host = world.host(effect.node);
      if (notified.has(host) && failuresOf(host).length >= minFailures)
        violated(`${host.id} returned to service, although it fails every job.`);
    },
    onSample: ({ alerts }) => {
      for (const host of alerts === null ? [] : hosts) {
        if (scheduler.drainOf(host) === null) undrainedAt.set(host, scheduler.changedAt(host));
        const alert = alerts?.find(
          (each) => each.node === host.id && each.kind === kind && each.state === "firing",
        );
        checkReported(host, alert);
        if (alert !== undefined) checkFiring(host, alert);
      }
    },
  };
};
