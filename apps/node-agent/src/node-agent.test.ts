import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@ringrift/config";
import { NodeMaintenance } from "@ringrift/maintenance/internal";
import { createClock } from "@ringrift/program/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import * as hostChecks from "./host-checks.ts";
import { startNodeAgent } from "./node-agent.ts";

it("enforces maintenance deadlines without a server, and aborts a validation when it stops", async () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-agent-"));
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  onTestFinished(() => {
    vi.restoreAllMocks();
    server.close();
    rmSync(directory, { recursive: true });
  });
  await once(server, "listening");
  const checks = { count: 0, start: vi.fn(), poll: vi.fn(), stop: vi.fn() };
  vi.spyOn(hostChecks, "createHostChecks").mockReturnValue(checks as never);
  const tick = vi.spyOn(NodeMaintenance.prototype, "tick");
  const abort = vi.spyOn(NodeMaintenance.prototype, "abort");
  const servers = `ws://127.0.0.1:${(server.address() as AddressInfo).port}/mesh`;
  const flags = { host: "127.0.0.1", port: "0", "data-dir": directory, servers };
  const log = { info: vi.fn(), warn: vi.fn(), error: vi.fn(), debug: vi.fn() } as never;
  const clock = createClock();
  const context = { log, version: "1.2.3", clock, startedAtSeconds: clock.nowSeconds() };

  const config = { ...loadConfig("node-agent", { flags, env: {} }), hostRoot: directory };
  const agent = await startNodeAgent(config, context);
  try {
    await expect.poll(() => tick.mock.calls.length).toBeGreaterThan(1);
    expect(abort).not.toHaveBeenCalled();
  } finally {
    await agent.stop("asked");
  }
  expect(abort).toHaveBeenCalledOnce();
});
