import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@ringrift/config";
import type { EndpointsApp } from "@ringrift/endpoints";
import * as endpoints from "@ringrift/endpoints/internal";
import { bearer, expectRouteRoles, outcomeOf, send } from "@ringrift/endpoints/test-kit";
import { createClock } from "@ringrift/program/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { serveAgent } from "./serve-agent.ts";

it("requires the agent's token on every route that is not public", async () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-agent-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "token");
  writeFileSync(file, "secret", { mode: 0o600 });
  const config = loadConfig("node-agent", {
    flags: { "api-token-file": file, "token-to-read": "true" },
    env: {},
  });
  const served = Promise.withResolvers<EndpointsApp>();
  vi.spyOn(endpoints, "listenOnceThere").mockImplementation(async ({ app }) => {
    served.resolve(app);
    return { port: 0, close: vi.fn(), renewTls: vi.fn() };
  });
  const overview = {
    identity: { role: "agent" },
    onDecision: vi.fn(),
    events: { subscribe: vi.fn() },
    status: vi.fn(() => ({})),
  };
  const connection = { mesh: { servers: () => [], sendAudit: vi.fn() }, overview };
  const context = { log: { info: vi.fn(), warn: vi.fn() }, version: "1", clock: createClock() };
  const serving = await serveAgent(
    config,
    context as never,
    { memory: {}, host: { on: vi.fn() }, connection } as never,
  );
  onTestFinished(() => serving.stop());

  const app = await served.promise;
  expectRouteRoles(app, "agent");
  for (const { call, facts } of endpoints.describedRoutes(app))
    if (facts.role !== "public") expect(await outcomeOf(app, call), call).toBe("401 TOKEN_MISSING");
  await send(app, "GET /");
  expect(overview.status).not.toHaveBeenCalled();
  expect(await outcomeOf(app, "GET /status", bearer("secret"))).toBe("ok");
});
