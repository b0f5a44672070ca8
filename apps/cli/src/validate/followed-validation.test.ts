import type { Validation } from "@ringrift/protocol/internal";
import { expect, test } from "vitest";
import { follow, isRunning, outcomeOf } from "./followed-validation.ts";

const validation: Validation = {
  id: "new",
  by: "",
  alert: null,
  scheduler: null,
  bootId: null,
  startedAt: 0,
  finishedAt: null,
  result: null,
};
const passed: Validation = { ...validation, result: { outcome: "passed", summary: "", tests: [], gpus: [] } };
const started = { node: "gpu-1", validation, error: null, seenAt: 0 };

test("only the result of the requested validation counts", () => {
  expect(isRunning(follow(started, { isConnected: true, validation: { ...passed, id: "old" } }, 1))).toBe(
    true,
  );
  expect(outcomeOf(follow(started, { isConnected: false, validation: passed }, 1))).toBe("passed");
});

test("a long test is awaited, but a disconnected node is not", () => {
  expect(isRunning(follow(started, { isConnected: true, validation }, 7200))).toBe(true);
  expect(isRunning(follow(started, undefined, 60))).toBe(true);
  const lost = follow(started, { isConnected: false, validation }, 200);
  expect([isRunning(lost), outcomeOf(lost)]).toEqual([false, "could_not_test"]);
});
