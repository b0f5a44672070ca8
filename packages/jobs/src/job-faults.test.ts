import { createFault, type FaultKind, type OpenFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { causingFault, jobProblem } from "./job-faults.ts";
import type { RunningJob } from "./running-jobs.ts";
import { judgeRun } from "./runs/judge-run.ts";
import type { PlacedRank } from "./runs/placed-rank.ts";
import { now, rankAt, runOf, stillFor } from "./runs/rank.test.kit.ts";

const fault = (kind: FaultKind, subject: string): OpenFault => ({
  ...createFault(kind, subject, subject),
  ageSeconds: 70,
});
const lost = (gpu: string): OpenFault => fault("gpu_lost", `gpu:${gpu}`);

/** The subject of the fault on gpu-0 that explains the hang. */
function causeOf(ranks: readonly PlacedRank[], faults: readonly OpenFault[]): string | undefined {
  const run = runOf(ranks);
  const job: RunningJob = {
    owner: { kind: "slurm", id: "7", name: "", user: "alice" },
    command: "",
    nodes: [...new Set(ranks.flatMap(({ node, process }) => (process === "ended" ? [] : node)))],
    run,
    judged: judgeRun(run, now),
  };
  return causingFault(job, now - 70, (node) => (node === "gpu-0" ? faults : []), now)?.fault.subject;
}

const waiting = (rank: number, fields: Partial<Omit<PlacedRank, "progress">>): PlacedRank =>
  rankAt(rank, { progress: stillFor(70), ...fields });

it.each<[string, Partial<PlacedRank>, OpenFault[], string | undefined]>([
  ["its own of several lost GPUs", {}, [lost("x"), lost("b")], "gpu:b"],
  ["a further GPU of a rank", { otherGpus: ["x"] }, [lost("x")], "gpu:x"],
  ["any GPU while that of a rank is unknown", { gpu: null }, [lost("x")], "gpu:x"],
  ["its own GPU before one that it may use", { gpu: null }, [lost("x"), lost("a")], "gpu:a"],
  ["a fault of the whole node", {}, [lost("x"), fault("gpu_driver_hung", "node")], "node"],
  ["a missing GPU that is not identified", {}, [fault("gpus_missing", "node")], "node"],
  ["no GPU of another job", {}, [lost("x"), fault("gpus_missing", "node")], undefined],
])("a hang is explained by %s", (_, second, faults, subject) => {
  const ranks = [waiting(0, { gpu: "a" }), waiting(1, { gpu: "b", ...second })];
  expect(causeOf(ranks, faults)).toBe(subject);
});

it("the lost GPU of an exited rank explains why a rank on another node busy-waits", () => {
  const ranks = [
    rankAt(0, { progress: null, gpu: "a", process: "ended" }),
    rankAt(2, { progress: null, gpu: "b", load: { kind: "weak", at: now - 200, usualWatts: 600 } }),
  ];
  expect(causeOf(ranks, [lost("a")])).toBe("gpu:a");
});

it.each([
  ["slurm", null, "critical"],
  ["user", "a", "critical"],
  ["user", null, "warning"],
  ["container", null, "warning"],
] as const)("the hang of a %s run with GPU %s is %s", (kind, gpu, severity) => {
  const run = runOf([rankAt(0, { progress: stillFor(900), gpu })]);
  const owner = { kind, id: "7", name: "", user: "alice" };
  const job = { owner, command: "", nodes: ["gpu-0"], run, judged: judgeRun(run, now) };
  expect(jobProblem(job, now)).toMatchObject({ kind: "job_stuck", severity });
});
