import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { makeUnreadable, scratchDirectory } from "@ringrift/files/test-kit";
import { createHostParts } from "@ringrift/probes";
import { partsMemorySchema } from "@ringrift/probes/internal";
import { createClock } from "@ringrift/program/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { createAcceptOrder } from "./accept-order.ts";
import { createAgentCheck } from "./agent-check.ts";
import { openAgentMemory } from "./agent-memory.ts";

const clock = createClock();

function startWithUnreadable(name: string, content: object) {
  const dataDir = scratchDirectory();
  const path = join(dataDir, "node-agent/a", name);
  mkdirSync(join(path, ".."), { recursive: true });
  writeFileSync(path, JSON.stringify({ version: 1, ...content }));
  const restore = makeUnreadable(path);
  const context = { log: { error: vi.fn() }, clock, startedAtSeconds: 0 };
  const memory = openAgentMemory(
    { dataDir, nodeId: "a", stagesFile: null, jobErrors: "masked" },
    context as never,
  );
  onTestFinished(memory.close);
  const recover = async (): Promise<void> => {
    restore();
    await vi.waitUntil(() => memory.files.readProblems().length === 0);
  };
  return { ...memory, recover };
}

it("keeps a drained node drained while a state file is unreadable", async () => {
  const agent = startWithUnreadable("stages.json", { stages: {} });
  const check = createAgentCheck({ ...agent, ...agent.files, ...clock });
  const faults = async () => (await check.run(new AbortController().signal)).faults;
  expect(await faults()).toMatchObject([{ kind: "agent_cannot_save", drainAdvice: "keep_drained" }]);
  await agent.recover();
  expect(await faults()).toEqual([]);
});

it("reports a missing GPU once the baseline is readable", async () => {
  const gpus = ["0", "1"].map((id) => ({ id, place: id, name: id, model: "H100", size: 1, accepted: false }));
  const { files, recover } = startWithUnreadable("parts.json", { parts: { gpu: gpus } });
  const file = files.open("parts.json", partsMemorySchema);
  const parts = createHostParts(file);
  expect(parts.update("gpu", gpus.slice(1))).toEqual([]);
  await recover();
  expect(parts.update("gpu", gpus.slice(1))).toMatchObject([{ part: { id: "0" } }]);
  await file.flushed();
});

it.each([
  ["done", 0],
  ["new", 1],
])("defers a %s baseline request until it is known whether it is repeated", async (order, runs) => {
  const { files, recover } = startWithUnreadable("accepted.json", { order: "done" });
  const acceptParts = vi.fn(() => new Promise<void>(() => {}));
  const orders = createAcceptOrder({ files, seesParts: () => true, acceptParts, confirm: vi.fn() });
  orders.take(order);
  expect(acceptParts).not.toHaveBeenCalled();
  await recover();
  orders.tick();
  expect(acceptParts).toHaveBeenCalledTimes(runs);
});

it("merges saved stage signals with newer ones", async () => {
  const old = { firstReportAt: 1, step: 5, progressAt: 2, successAt: 3, failureAt: null, newestDataAt: null };
  const { stages, recover } = startWithUnreadable("stages.json", {
    stages: { training: old, data_sync: old },
  });
  stages.record("training", { step: 9 }, 100);
  await recover();
  expect(stages.memory()).toMatchObject({
    training: { firstReportAt: 1, step: 9, successAt: 3 },
    data_sync: old,
  });
});
