import type { SchedulerAccess } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { drainFindings } from "./drain-findings.ts";

const slurm: SchedulerAccess = { scheduler: "slurm", problem: null, nextStep: null };
const problem = "User ringrift is not authorized to drain nodes in Slurm.";

it("says of each server whether it can drain nodes, and what to do where it may not", () => {
  const found = drainFindings([
    { id: "coord-1", schedulers: [slurm] },
    { id: "coord-2", schedulers: [{ ...slurm, problem, nextStep: "Run sacctmgr." }] },
    { id: "coord-3", schedulers: [] },
  ]);
  expect(found.map(({ state, text, nextStep }) => [state, text, nextStep])).toEqual([
    ["ok", "coord-1 has permission to drain nodes in Slurm", undefined],
    ["warning", `coord-2: ${problem}`, "Run sacctmgr."],
    ["ok", expect.stringContaining("draining is unavailable while it is the leader"), undefined],
  ]);
});

it("needs one quiet line where no server has a job scheduler, and none where no server says it", () => {
  const none = ["coord-1", "coord-2"].map((id) => ({ id, schedulers: [] }));
  expect(drainFindings(none)).toEqual([
    {
      check: "draining",
      state: "ok",
      text: "Draining is unavailable: no server has access to Slurm or Kubernetes.",
    },
  ]);
  expect(drainFindings([null, null])).toEqual([]);
});

it("does not speak for a server that did not answer", () => {
  const [found] = drainFindings([{ id: "coord-1", schedulers: [] }, null]);
  expect(found?.text).toMatch(/^coord-1 has no access to Slurm or Kubernetes/);
});

it("warns once about a setting that prevents restarts, although every server reports it", () => {
  const restartWarnings = [
    { setting: "MinJobAge", problem: "MinJobAge is too short.", nextStep: "Raise it." },
  ];
  const found = drainFindings(["a", "b"].map((id) => ({ id, schedulers: [{ ...slurm, restartWarnings }] })));
  expect(found.filter(({ state }) => state !== "ok")).toEqual([
    { check: "restarts", state: "warning", text: "MinJobAge is too short.", nextStep: "Raise it." },
  ]);
});
