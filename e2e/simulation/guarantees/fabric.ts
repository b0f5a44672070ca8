import { now } from "@ringrift/health-server/test-kit";
import type { Host } from "../world/host.ts";
import { pollSeconds } from "./automation.ts";
import type { Guarantee } from "./guarantee.ts";

/** Too few nodes wait for 60 s, and a lease lasts 120 s. */
const testSeconds = 300;

/** Fabric tests use only drained, empty nodes, fail only a slow port, always end, and keep a failed node out of service. */
export const fabricTests: Guarantee = (world, { exercised, violated }) => {
  const { scheduler, servers } = world;
  const startedAt = new Map<Host, number>();
  const failed = new Set<Host>();
  const checks: Readonly<Record<string, (host: Host) => unknown>> = {
    fabricTest: (host) => startedAt.set(host, now()),
    transfer: (host) => {
      const isReserved = scheduler.drainOf(host) !== null && host.jobs === 0;
      if (!isReserved && now() - scheduler.changedAt(host) > pollSeconds)
        violated(`${host.id} was used for a fabric test, although it is in service or has a job.`);
    },
    portPassed: (host) => {
      failed.delete(host);
      if (host.hasSlowPort && host.slowPortSince < (startedAt.get(host) ?? 0))
        violated(`The slow port of ${host.id} passed.`);
    },
    portFailed: (host) => {
      const isNewLeader = servers.leaderSince > (startedAt.get(host) ?? 0);
      exercised(isNewLeader ? "ports failed by another leader" : "failed ports", host);
      failed.add(host);
      if (host.slowPortSince === 0) violated(`The healthy port of ${host.id} failed.`);
    },
    undrain: (host) =>
      failed.has(host) && violated(`${host.id} returned to service, although its port had failed.`),
  };
  return {
    onEffect: (effect) => void ("node" in effect && checks[effect.type]?.(world.host(effect.node))),
    onSample: () => {
      const since = Math.max(servers.leaderSince, scheduler.outage.until, ...startedAt.values());
      for (const host of failed)
        if (scheduler.hasManagedDrain(host)) exercised("automatic drains held by a port", host);
      for (const { id, agent } of world.hosts)
        if (agent.isTestingFabric && now() - since > testSeconds)
          violated(`The fabric test of ${id} did not end.`);
    },
  };
};
