import type { Drain } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { keepOwn } from "./own-drain.ts";

it.each([
  ["Kill task failed", "x"],
  ["Prolog error", null],
  ["new fans", null],
])("an automatic drain whose reason has become %j belongs to alert %j", (reason, alert) => {
  const drain: Drain = {
    node: "a",
    scheduler: "slurm",
    by: "",
    reason,
    since: 1,
    alert: null,
    jobs: 0,
    jobIds: [],
  };
  expect(keepOwn(drain, { ...drain, reason: "GPU lost", alert: "x" }).alert).toBe(alert);
});
