import { recoveryLimits } from "@ringrift/recovery/internal";
import { noRules } from "@ringrift/rules/internal";
import { expect, it } from "vitest";
import { liveLimits } from "./live-limits.ts";
import { RecoveryServer } from "./server-recovery.test.kit.ts";

const rules = (limits: string): string => `faults: { gpu_lost: { recovery: drain } }\nlimits: { ${limits} }`;

it("overrides the base limits only where the rules set one, even to 0", () => {
  const base = { ...recoveryLimits, drainsPerHour: 9, personSeconds: 60, hangGraceSeconds: 20 };
  const limits = liveLimits(() => ({ ...noRules, limits: { undrainCooldownSeconds: 0 } }), base);
  expect({ ...limits }).toEqual({ ...base, personSeconds: 0 });
});

it.each([
  ["", "drained", "maxDrained: 2"],
  ["maxDrained: 99%", "drained", "maxDrained: 100%"],
  ["maxDrained: 2, maxDrainsPerHour: 1", "hour", "maxDrained: 2"],
  ["maxDrained: 2, maxUnhealthy: 1", "many_ill", "maxDrained: 2"],
])("with { %s }, skips the second drain (%s) until a reload sets { %s }", async (before, why, after) => {
  const server = await RecoveryServer.create();
  server.server.loadRules(rules(before));
  await server.tick(600);
  for (const node of [server.node, server.peer]) {
    node.loseGpu();
    await server.tick(10, 10);
  }
  const drained = (): boolean[] => ["gpu-1", "gpu-2"].map((name) => server.slurm.isDrained(name));
  expect(drained()).toEqual([true, false]);
  expect(server.overview.recovery().undrained).toMatchObject([{ node: "gpu-2", why }]);
  server.server.loadRules(rules(after));
  await server.tick(10, 3);
  expect(drained()).toEqual([true, true]);
});

it("replicates the effective limits without storing them", async () => {
  const server = await RecoveryServer.create();
  await server.tick(2, 2);
  server.server.loadRules(
    rules("maxDrained: 3, repeatDrainCount: 5, repeatDrainWindow: 7d, leaderRebootDelay: 2m"),
  );
  await server.tick(2, 2);
  const limits = {
    maxDrainedRatio: 0,
    maxDrainedNodes: 3,
    maxUnhealthyRatio: 0.2,
    maxUnhealthyNodes: 2,
    maxDrainsPerHour: 6,
    repeatDrainCount: 5,
    repeatDrainWindowSeconds: 7 * 86_400,
    undrainCooldownSeconds: 86_400,
    leaderRebootDelaySeconds: 120,
  };
  expect(await server.request("GET", "automation")).toMatchObject({ limits });
  expect(server.overview.live(null).automation?.limits).toEqual(limits);
  expect(server.overview.leaderView()?.recovery?.limits).toEqual(limits);
  expect(JSON.stringify(server.overview.toSave())).not.toContain("maxDrained");
});
