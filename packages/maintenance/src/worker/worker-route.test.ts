import { expect, it } from "vitest";
import { workerRoute } from "./worker-route.ts";

it.each([
  ["ringrift-agent.service", false, "own", "/run/ringrift/maintenance.sock"],
  ["ringrift-agent.service", false, "simulated", "none"],
  ["ringrift-agent-with-daemons.service/agent", false, "own", "child"],
  ["ssh.service", false, "own", "child"],
  ["docker-1.scope", false, "mounted", "child"],
  ["pod", true, "mounted", "/run/ringrift-maintenance/worker.sock"],
  ["pod", true, "simulated", "child"],
] as const)("routes an agent in %s (pod: %s, host: %s) to %s", (unit, isInPod, host, expected) => {
  const route = workerRoute({ cgroups: `1:cpu:/\n0::/system.slice/${unit}\n`, isInPod, host });
  expect(route.type === "socket" ? route.path : route.type).toBe(expected);
});
