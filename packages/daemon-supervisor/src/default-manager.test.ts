import { hostname } from "node:os";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { getDaemonManager } from "./default-manager.ts";
import { defineService } from "./definition/definition-reader.ts";
import { createDaemonManager } from "./manager.ts";

const manager = getDaemonManager();
afterEach(async () => {
  await manager.stop();
  await manager.reload([]);
});

it("shares one instance, which is unknown without daemons even when started", async () => {
  expect(getDaemonManager()).toBe(manager);
  await manager.start();
  expect([manager.livenessProbe(), manager.readinessProbe()]).toEqual([false, false]);
  for (const result of [manager.healthCheck(), manager.getDaemonHealth("sync")])
    expect(result).toMatchObject({ isHealthy: false, details: { unknown: true } });
});

it("is not live before it starts", async () => {
  await manager.reload([defineService({ name: "sync" }, { start() {}, stop() {} })]);
  expect(manager.livenessProbe()).toBe(false);
});

it("is live until a critical daemon fails, and notifies subscribers", async () => {
  const subscriber = vi.fn();
  onTestFinished(manager.subscribe(subscriber));
  const start = vi.fn<(fail: (error: unknown) => void) => void>();
  const data = expect.objectContaining({ nodeId: hostname(), daemon: "sync" });
  await manager.reload([defineService({ name: "sync", critical: true }, { start, stop() {} })]);
  await manager.start();
  await vi.waitFor(() => expect(subscriber).toHaveBeenCalledWith({ name: "COORDINATOR_HEALTHY", data }));
  expect(manager.livenessProbe()).toBe(true);
  start.mockImplementation((fail) => fail(new Error("boom")));
  start.mock.lastCall?.[0](new Error("boom"));
  await vi.waitFor(() => expect(subscriber).toHaveBeenCalledWith({ name: "COORDINATOR_UNHEALTHY", data }));
  expect(manager.livenessProbe()).toBe(false);
});

it("creates an independent manager without options", () => {
  expect(() => createDaemonManager().getDaemonHealth("sync")).toThrow("Unknown daemon");
});
