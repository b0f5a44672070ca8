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
    "No checkpoint from before the invalid loss is known: resume from one whose weights are finite. Lower the learning rate, or skip the bad data.",
  ]);
});

it.each(["running", "ended"] as const)("names no checkpoint if a %s rank has an invalid loss", (process) => {
  const progress = stillFor(100, { phase: "data", loss: "NaN" });
  expect(commandsFor({ process, progress }, "user").at(-1)).toMatch(/^Restart the job. No checkpoint/);
});

const saved = (step: number) => ({ step, at: now - 400 + step });
const invalid = { loss: "NaN", invalidLossSince: saved(61).at, checkpoint: saved(280) } as const;

it.each([
  ["step 60,", [{ ...invalid, validCheckpoint: saved(60) }]],
  [
    "step 60,",
    [
      { ...invalid, checkpoint: null, validCheckpoint: null },
      { ...invalid, validCheckpoint: saved(60) },
    ],
  ],
  ["No checkpoint", [{ ...invalid, checkpoint: saved(60), validCheckpoint: null }]],
  ["No checkpoint", [invalid, { ...invalid, invalidLossSince: now, validCheckpoint: saved(80) }]],
  // Older clients and agents.
  ["step 60,", [{ ...invalid, checkpoint: saved(60) }]],
  ["No checkpoint", [invalid]],
])("names the last checkpoint before an invalid loss, case %#: %s", (text, ranks) => {
  const run = runOf(ranks.map((progress, rank) => rankAt(rank, { progress })));
  expect(jobAdvice({ kind: "user", id: "a" }, judgeRun(run, now), run.ranks)[0]?.text).toContain(text);
});
