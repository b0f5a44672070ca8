import { motionText } from "@ringrift/presentation/internal";
import type { RankPhase } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { judgeRun } from "./judge-run.ts";
import type { JobRun } from "./placed-rank.ts";
import { logAt, now, rankAt, runOf, stillFor } from "./rank.test.kit.ts";

const four = [0, 1, 2, 3];
const motionOf = (...ranks: readonly Parameters<typeof rankAt>[1][]): string =>
  judgeRun(runOf(ranks.map((fields, rank) => rankAt(rank, fields))), now).motion;

describe("a job whose ranks say how far they are", () => {
  it("moves, and is where its slowest rank is", () => {
    const ranks = [391, 390, 391].map((step, rank) => rankAt(rank, { progress: { step } }));
    expect(judgeRun(runOf(ranks), now)).toMatchObject({
      motion: "moving",
      since: null,
      step: 390,
      stepsPerMinute: 60,
      loss: 2,
      ranks: 3,
      heldUpBy: null,
    });
  });

  it("is stuck once no rank has moved for a minute, also where the ranks are a step apart", () => {
    expect(motionOf({ progress: stillFor(60) }, { progress: stillFor(60) })).toBe("moving");
    const ranks = [390, 391].map((step, rank) => rankAt(rank, { progress: stillFor(61, { step }) }));
    expect(judgeRun(runOf(ranks), now)).toMatchObject({
      motion: "stuck",
      since: now - 61,
      stepsPerMinute: 0,
    });
  });

  it("may take 5 times its longest usual step", () => {
    const slow = (seconds: number) => ({ progress: stillFor(seconds, { longestStepSeconds: 30 }) });
    expect([motionOf(slow(150)), motionOf(slow(151))]).toEqual(["moving", "stuck"]);
  });

  it("does not take the time of another rank's checkpoint for a long step", () => {
    const waited = { progress: stillFor(100, { longestStepSeconds: 400 }) };
    expect(motionOf({ progress: stillFor(100) }, waited)).toBe("stuck");
    // Of ranks that go their own way, each has its own time.
    const slow = { progress: stillFor(100, { step: 300, longestStepSeconds: 30 }) };
    expect(motionOf({}, slow)).toBe("moving");
  });

  it("is stuck when one rank stands still and the others go on without it", () => {
    const still = { progress: stillFor(100, { step: 300 }) };
    expect(motionOf({}, still)).toBe("stuck");
  });

  it("waits for a rank that saves or evaluates, for 3 times the longest time before", () => {
    const waits = { progress: stillFor(500) };
    for (const phase of ["checkpoint", "evaluation"] as const) {
      const longest = { longestCheckpointSeconds: 200, longestEvaluationSeconds: 200 };
      const saves = (seconds: number) => ({ progress: stillFor(seconds, { phase, ...longest }) });
      expect([motionOf(saves(600), waits), motionOf(saves(601), waits)]).toEqual([phase, "stuck"]);
      const first = (seconds: number) => ({ progress: stillFor(seconds, { phase }) });
      expect([motionOf(first(1800), waits), motionOf(first(1801), waits)]).toEqual([phase, "stuck"]);
    }
  });

  it("gives the others as long after a checkpoint as for a step", () => {
    const after = (seconds: number) => ({ progress: { pausedUntil: now - seconds } });
    const waits = { progress: stillFor(500) };
    expect([motionOf(after(60), waits), motionOf(after(61), waits)]).toEqual(["moving", "stuck"]);
  });

  it("may take half an hour for its first three steps", () => {
    const starting = (seconds: number) => ({ progress: stillFor(seconds, { steps: 2, stepAt: null }) });
    expect([motionOf(starting(1800)), motionOf(starting(1801))]).toEqual(["starting", "stuck"]);
  });

  it("is not called stuck soon where rank 0 is not seen, which may save a checkpoint", () => {
    const run = (seconds: number, first: number) =>
      runOf(
        [first, first + 1].map((rank) => rankAt(rank, { progress: stillFor(seconds) })),
        { world: 4 },
      );
    expect([run(70, 0), run(70, 2), run(1801, 2)].map((one) => judgeRun(one, now).motion)).toEqual([
      "stuck",
      "moving",
      "stuck",
    ]);
  });

  it("is idle, not stuck, while all its processes are stopped", () => {
    const stopped = { process: "stopped", progress: stillFor(900) } as const;
    expect([motionOf(stopped, stopped), motionOf(stopped, { progress: stillFor(900) })]).toEqual([
      "idle",
      "stuck",
    ]);
  });

  it("shows an invalid loss before any other, and the newest checkpoint", () => {
    const ranks = [
      rankAt(0, { progress: { loss: 1.5, checkpoint: { step: 100, at: now - 500 } } }),
      rankAt(1, { progress: { loss: "NaN", checkpoint: { step: 200, at: now - 100 } } }),
    ];
    expect(judgeRun(runOf(ranks), now)).toMatchObject({ loss: "NaN", checkpoint: { step: 200 } });
  });
});

describe("a job that says nothing of its steps", () => {
  const load = (kind: "idle" | "full" | "weak" | "mixed", seconds = 180) => ({
    progress: null,
    load: { kind, at: now - seconds, usualWatts: 600 },
  });

  it("may be stuck when one GPU rests for 3 minutes while all others are busy", () => {
    const ranks = four.map((rank) =>
      rankAt(rank, load((["full", "weak", "idle", "weak"] as const)[rank] ?? "full")),
    );
    expect(judgeRun(runOf(ranks), now)).toMatchObject({
      motion: "may_be_stuck",
      step: null,
      heldUpBy: { rank: 2, node: "gpu-1", why: "has an idle GPU" },
    });
    expect(motionOf(load("idle", 179), load("full"))).toBe("unknown");
    expect(motionOf(load("idle"), load("mixed"))).toBe("unknown");
  });

  it("may be stuck when all its GPUs are busy with little power, and no rank is named", () => {
    const ranks = four.map((rank) => rankAt(rank, load("weak")));
    expect(judgeRun(runOf(ranks), now)).toMatchObject({ motion: "may_be_stuck", heldUpBy: null });
    expect(motionOf(load("weak"), load("full"))).toBe("unknown");
  });

  describe("with one surviving rank", () => {
    const exited = rankAt(1, { progress: null, process: "ended", processAt: now - 200 });
    const waiting = rankAt(0, load("weak"));

    it("may be stuck when that rank busy-waits, and the exit is only evidence", () => {
      expect(judgeRun(runOf([waiting, exited]), now)).toMatchObject({
        motion: "may_be_stuck",
        heldUpBy: null,
        evidence: ["rank 1 on gpu-0 exited"],
      });
    });

    it("may still be stuck once the exited rank is no longer reported", () => {
      expect(judgeRun(runOf([waiting], { world: 2, meeting: "gpu-0:29500" }), now).motion).toBe(
        "may_be_stuck",
      );
    });

    it.each([
      ["saves with an idle GPU", load("idle"), "idle"],
      ["evaluates", load("full"), "unknown"],
      ["evaluates with a partly used GPU", load("mixed"), "unknown"],
      ["waits briefly", load("weak", 179), "unknown"],
      ["writes files", { ...load("weak"), work: { by: "files", from: now - 99, at: now } }, "moving"],
    ] as const)("is not stuck while that rank %s", (_, fields, motion) => {
      expect(judgeRun(runOf([rankAt(0, fields), exited]), now).motion).toBe(motion);
    });

    it.each([
      [60, "unknown"],
      [200, "may_be_stuck"],
    ])("whose output showed an evaluation %i s ago is %s", (age, motion) => {
      const logs = [{ ...logAt({ stepAt: now - 900, pausedUntil: now - age }), node: "gpu-0" }];
      expect(judgeRun(runOf([waiting, exited], { logs }), now).motion).toBe(motion);
    });

    it("is not stuck if it never had a peer", () => {
      const helper = { ...exited, rank: 0 };
      expect(judgeRun(runOf([waiting, helper], { world: 8 }), now).motion).toBe("unknown");
    });
  });

  it("is idle while all its GPUs rest, and unknown where a load is", () => {
    expect(motionOf(load("idle", 5), load("idle"))).toBe("idle");
    expect(motionOf(load("idle"), { progress: null })).toBe("unknown");
  });

  it("is no run where its processes may have nothing to do with one another", () => {
    const ranks = [load("idle"), load("full")].map((fields, rank) => rankAt(rank, fields));
    expect(judgeRun(runOf(ranks, { isOneRun: false }), now).motion).toBe("unknown");
  });
});

it("is unknown while no node of the job is heard", () => {
  const ranks = four.map((rank) => rankAt(rank, { isHeard: false, progress: stillFor(900) }));
  expect(judgeRun(runOf(ranks), now)).toMatchObject({ motion: "unknown", ranks: 0, step: null });
});

describe("a job whose agents look for work", () => {
  const stops = { working: 0, inLoop: 0, outside: 0 };
  const work = { by: "processor", from: now - 200, at: now - 5 } as const;
  const still = (seconds: number, phase: RankPhase = "step", step = 400) => ({
    stops,
    progress: stillFor(seconds, { phase, step }),
  });
  const starting = (seconds: number) => ({
    stops,
    progress: null,
    isStarting: true,
    startedAt: now - seconds,
  });
  type Fields = Parameters<typeof rankAt>[1];
  function told(ranks: readonly Fields[], fields: Partial<JobRun> = {}): string {
    const run = runOf(
      ranks.map((one, rank) => rankAt(rank, one)),
      { kind: "slurm", meeting: "gpu-0:1", ...fields },
    );
    return motionText(judgeRun(run, now), now).replace(/ for \d+ \w+/, "");
  }

  it("is at work while one rank is, unless a rank has failed or is stopped", () => {
    const works = { ...still(200), work };
    expect(told([works, still(200)])).toBe("busy, no step completed");
    expect(told([works, { ...still(200), process: "ended" }])).toBe("busy, no step completed");
    expect(told([works, { ...still(200), process: "ended", end: "killed" }])).toBe(
      "stuck: rank 1 exited: killed",
    );
    expect(told([works, { ...still(200), process: "stopped" }])).toBe("stuck: rank 1 is stopped");
  });

  it("is not at work by another program of its user, nor idle by a notebook beside it", () => {
    const alone = { kind: "user", world: null, isOneRun: false } as const;
    expect(told([still(200), { progress: null, work }], alone)).toBe("stuck: rank 0 is stalled in step 401");
    expect(told([{ stops }, { ...still(900), isInteractive: true }], alone)).toMatch(/^step 400/);
    expect(told([starting(9000)], alone)).toBe("progress not reported");
  });

  it("gives a first checkpoint its time, although a rank without anything to save is through", () => {
    const through = { stops, progress: stillFor(100, { longestCheckpointSeconds: 0.01 }) };
    expect(told([still(100, "checkpoint"), through])).toBe("saving a checkpoint");
  });

  it("lets a rank that is done wait for those that go on", () => {
    expect(told([{ stops }, still(900, "done")])).toMatch(/^step 400/);
  });

  it("is stuck after 3.5 minutes where all ranks are done and stay, but not if their work is not monitored", () => {
    const done = (seconds: number) => told([still(seconds, "done"), still(seconds, "done")]);
    expect([done(210), done(211)]).toEqual(["idle", "stuck: no stalled rank identified"]);
    const old = { progress: stillFor(900, { phase: "done" }) };
    expect(told([old, old])).toBe("progress not reported");
  });

  it("is stuck where its only rank is done and hangs in a disk", () => {
    const hung = { ...still(900, "done"), process: "disk_wait" } as const;
    expect([told([still(900, "done")]), told([hung])]).toEqual([
      "idle",
      "stuck: rank 0 is blocked on disk or driver I/O",
    ]);
  });

  it("names the rank with more batches, and the one that hangs in the last step", () => {
    const done = still(100, "done");
    expect(told([done, done, still(100)])).toBe(
      "stuck: rank 2 is still in its loop; the others finished at step 400",
    );
    expect(told([done, done, still(100, "step", 399)])).toBe(
      "stuck: rank 2 is at step 399, behind the others",
    );
  });

  it("names a rank that never came only where it would be seen", () => {
    const two = [starting(300), starting(300)];
    expect(told(two, { world: 4 })).toBe("stuck: rank 2 never started");
    expect(told(two, { world: 4, kind: "kubernetes" })).toBe("starting");
    const later = two.map((one, index) => ({ ...one, rank: 2 + index }));
    expect(told(later, { world: 4 })).toBe("starting");
    expect(told(later, { world: 4, meeting: "127.0.0.1:1" })).toBe("stuck: rank 0 never started");
  });

  it("does not blame ranks that watch no loader", () => {
    expect(told([still(100), starting(900), starting(900)])).not.toMatch(/rank [12]/);
  });

  it("names the rank that stands still while the others go on", () => {
    expect(told([{ stops }, still(100, "data", 300), { stops }])).toBe(
      "stuck: rank 1 is blocked in the data loader",
    );
  });
});

describe("pods of one job whose processes have no numbers", () => {
  type Fields = Parameters<typeof rankAt>[1];
  const heldUpBy = (...pods: readonly Fields[]) => {
    const ranks = pods.map((fields, at) => rankAt(at, { ...fields, rank: null, pod: `pod-${at}` }));
    return judgeRun(runOf(ranks, { kind: "kubernetes", world: null, isOneRun: false }), now).heldUpBy?.pod;
  };
  const hangs: Fields = { progress: stillFor(100) };
  const crashed = (secondsAgo: number): Fields => ({
    process: "ended",
    processAt: now - secondsAgo,
    end: "ValueError",
    progress: stillFor(secondsAgo),
  });

  it("are not blamed for a hang while they make steps, or long after their end", () => {
    expect(heldUpBy({ progress: { phase: "data" } }, hangs, {})).toBe("pod-1");
    expect(heldUpBy(crashed(100), hangs, {})).toBe("pod-1");
    expect(heldUpBy(crashed(1200), hangs)).toBe("pod-1");
  });

  it("wait for one another where all stop at once", () => {
    expect(heldUpBy(crashed(100), hangs, hangs)).toBe("pod-0");
    expect(heldUpBy(hangs, hangs, { progress: stillFor(100, { phase: "data" }) })).toBe("pod-2");
  });
});

it("A job whose last rank is stopped stays stuck while the others are killed", () => {
  const stopped = { process: "stopped", progress: stillFor(100) } as const;
  expect(motionOf(stopped, stopped)).toBe("idle");
  expect(motionOf({ process: "ended", progress: stillFor(100) }, stopped)).toBe("stuck");
});
