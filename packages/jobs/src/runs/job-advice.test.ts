import { expect, it } from "vitest";
import { jobAdvice } from "./job-advice.ts";
import { judgeRun } from "./judge-run.ts";
import { now, rankAt, runOf, stillFor } from "./rank.test.kit.ts";

const commandsFor = (odd: Parameters<typeof rankAt>[1], kind: "slurm" | "user" = "slurm", seconds = 100) => {
  const checkpoint = { step: 300, at: now - 600 };
  const run = runOf([rankAt(0, { progress: stillFor(seconds, { checkpoint }) }), rankAt(1, odd)]);
  return jobAdvice({ kind, id: "4711" }, judgeRun(run, now), run.ranks).map(
    ({ text, command }) => command ?? text,
  );
};

it("begins with what helps the rank that holds up the job, and restarts last", () => {
  expect(commandsFor({ process: "stopped", progress: stillFor(100) })).toEqual(["kill -CONT 1001"]);
  expect(commandsFor({ progress: stillFor(100, { phase: "data" }) })).toEqual([
    "py-spy dump --nonblocking --pid 1001",
    "ringrift node gpu-0",
    "scontrol requeue 4711",
  ]);
  expect(commandsFor({ process: "disk_wait", progress: stillFor(100) })[0]).toBe("ringrift node gpu-0");
  expect(commandsFor({ process: "ended", progress: stillFor(100) }, "user")).toEqual([
    "Check the job's output. The job cannot continue.",
    "Restart the job from step 300.",
  ]);
});

it("asks for the nodes where no rank stands out, for nothing while the job moves, and ends none that does", () => {
  expect(commandsFor({ progress: stillFor(100) })).toEqual([
    "ringrift nodes --bad",
    "py-spy dump --nonblocking --pid 1000",
  ]);
  expect(commandsFor({}, "slurm", 1)).toEqual([]);
  expect(commandsFor({ progress: { loss: "NaN" } }, "slurm", 1)).toEqual([
    "Resume from a checkpoint saved before the loss became invalid, and verify that its weights are finite. Lower the learning rate, or skip the bad data.",
  ]);
});

it.each(["running", "ended"] as const)("names no checkpoint if a %s rank has an invalid loss", (process) => {
  const progress = stillFor(100, { phase: "data", loss: "NaN" });
  expect(commandsFor({ process, progress }, "user").at(-1)).toBe(
    "Restart the job from a checkpoint saved before the loss became invalid.",
  );
});
