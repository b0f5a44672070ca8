import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { openAgentMemory } from "./agent-memory.ts";

it("a stored future time does not become fresh again at every restart", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "ringrift-memory-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const open = (now: number) => {
    const clock = {
      nowSeconds: () => now,
      wallSeconds: () => now,
      read: () => ({ now, wall: now, uptime: now, boot: "a" }),
    };
    return openAgentMemory({ dataDir, nodeId: "a", stagesFile: null, jobErrors: "masked" }, {
      log: console,
      clock,
      startedAtSeconds: now,
    } as never);
  };
  const first = open(1000);
  first.stages.record("data_sync", { newestDataAt: 1e9 }, 1e9);
  first.saveStages();
  await first.close();
  await open(2000).close();
  const last = open(5000);
  expect(last.stages.reports(5000)).toMatchObject([{ dataAgeSeconds: 3000 }]);
  await last.close();
});
