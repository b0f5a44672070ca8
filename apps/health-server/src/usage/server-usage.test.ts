import * as history from "@ringrift/history/internal";
import { UsageStore } from "@ringrift/usage/internal";
import { createMemoryFile } from "@ringrift/usage/test-kit";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { ScriptedLeader } from "../../sim/index.ts";

afterEach(() => void vi.restoreAllMocks());

const diskFull = new history.HistoryError("The disk is full.", { code: "HISTORY_UNAVAILABLE", nextStep: "" });

/** A leader whose samples fail with this error, while its other writes succeed. */
async function failingLeader(error: Error) {
  vi.spyOn(history, "createHistoryFile").mockImplementation(createMemoryFile);
  const store = new UsageStore({ path: "", onReplaced: () => {} });
  const put = vi.spyOn(store, "put").mockRejectedValue(error);
  const onError = vi.fn();
  const leader = new ScriptedLeader();
  onTestFinished(() => leader.stop());
  await leader.start({ rules: "", schedulerAdapters: [], agents: () => [], mesh: {}, usage: store, onError });
  leader.elect();
  async function pass(seconds: number): Promise<void> {
    for (let passed = 0; passed < seconds; passed += 5) await leader.step(5, () => undefined);
  }
  await pass(60);
  expect(put.mock.calls.length).toBeGreaterThan(4);
  const problem = (): string | undefined =>
    leader.overview.node("server-1")?.faults.find(({ kind }) => kind === "server_cannot_save")?.evidence;
  return { leader, store, put, onError, pass, problem };
}

it("reports a recording error once, until a sample is stored", async () => {
  const { leader, put, onError, pass, problem } = await failingLeader(diskFull);
  expect(onError).toHaveBeenCalledOnce();
  expect(problem()).toContain("The disk is full.");
  const metrics = await (await leader.server.request("GET", "/metrics")).text();
  expect(Number(/failures_total\{task="usage"\} (\d+)/.exec(metrics)?.[1])).toBeGreaterThan(1);
  put.mockRestore();
  await pass(20);
  expect(problem()).toBeUndefined();
});

it("stores its buffered samples after it has stopped leading", async () => {
  const { leader, store, put, pass, problem } = await failingLeader(diskFull);
  expect(problem()).toBeDefined();
  leader.elect(null);
  put.mockRestore();
  await pass(40);
  expect(problem()).toBeUndefined();
  expect(await store.headers()).toHaveLength(1);
});

it("logs other errors without blaming the disk", async () => {
  const { onError, problem } = await failingLeader(new TypeError("invalid row"));
  expect(onError).toHaveBeenCalledExactlyOnceWith(expect.stringContaining("invalid row"));
  expect(problem()).toBeUndefined();
});
