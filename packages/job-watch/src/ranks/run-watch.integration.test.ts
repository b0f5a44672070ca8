import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { GpuStatus, NodeRun, RememberedRank } from "@ringrift/protocol";
import { afterEach, describe, expect, it } from "vitest";
import { createRunWatch, type RunWatch } from "./run-watch.ts";

const hasPython =
  spawnSync("python3", ["-c", "import sys; sys.exit(sys.version_info < (3, 8))"]).status === 0;
const top = mkdtempSync(join(tmpdir(), "ringrift-watch-"));
const started: ChildProcess[] = [];
const phaseAtByte = 72;
let folder = "";
let folders = 0;
let ahead = 0;
afterEach(() => {
  for (const child of started.splice(0)) child.kill("SIGKILL");
  rmSync(top, { recursive: true, force: true });
});

function watch(before: readonly RememberedRank[] = []): RunWatch {
  const nowSeconds = (): number => Date.now() / 1000 + ahead;
  return createRunWatch({ folder, hostRoot: "/", nowSeconds, before });
}
const look = async (runs: RunWatch) =>
  await runs.look({ gpus: [], jobs: [], faults: [] }, new AbortController().signal);

/** Starts a rank that makes a step every 20 ms. */
function train(rank: number, code = "pass", env: Readonly<Record<string, string>> = {}): ChildProcess {
  if (rank === 0) {
    folders += 1;
    folder = join(top, `${folders}/runs`);
    mkdirSync(folder, { recursive: true });
  }
  const loop = `import ringrift, time\nfor i in ringrift.watch(range(10**6)):\n  time.sleep(0.02)\n  ${code}`;
  const child = spawn("python3", ["-c", loop], {
    stdio: "ignore",
    env: {
      PATH: process.env.PATH,
      PYTHONPATH: join(import.meta.dirname, "../../../../clients/python"),
      PYTHONDONTWRITEBYTECODE: "1",
      RINGRIFT_RUNS: folder,
      RANK: String(rank),
      WORLD_SIZE: "2",
      SLURM_JOB_ID: "4711",
      ...env,
    },
  });
  started.push(child);
  return child;
}

/** Looks until it is so. */
async function until(
  runs: RunWatch,
  isSo: (run: NodeRun | undefined) => boolean,
): Promise<NodeRun | undefined> {
  for (;;) {
    const [run] = (await look(runs)).runs;
    if (isSo(run)) return run;
    await sleep(50);
  }
}
const bothMove = (run: NodeRun | undefined): boolean =>
  run?.ranks.filter(({ progress }) => (progress?.step ?? 0) > 3).length === 2;

describe.skipIf(!hasPython)("the watch over real ranks", () => {
  it("sees steps, a stopped rank, and one that is killed while the other goes on", async () => {
    const [first, second] = [train(0), train(1)];
    const runs = watch();
    const run = await until(runs, bothMove);
    expect(run).toMatchObject({
      world: 2,
      ranks: [
        { rank: 0, pid: first.pid },
        { rank: 1, pid: second.pid },
      ],
    });
    expect(Math.abs((run?.ranks[0]?.progress?.stepAt ?? 0) - Date.now() / 1000)).toBeLessThan(5);
    expect(run?.ranks[1]?.resources?.cpuWaitSeconds).toBeGreaterThanOrEqual(0);
    second.kill("SIGSTOP");
    await until(runs, (now) => now?.ranks[1]?.process === "stopped");
    second.kill("SIGKILL");
    const after = await until(runs, (now) => now?.ranks[1]?.process === "ended");
    expect(after?.ranks[1]).not.toHaveProperty("resources");
    expect(after?.ranks.map(({ process, end }) => [process, end])).toEqual([
      ["running", undefined],
      ["ended", "killed, or crashed outside Python"],
    ]);
  });

  it("keeps the GPU of a rank that exits just after nvidia-smi first lists it", async () => {
    const [, second] = [train(0), train(1)];
    const runs = watch();
    const run = (await until(runs, bothMove)) as NodeRun;
    const processes = [{ pid: second.pid ?? 0, gpu: "0000:3b:00.0", memoryBytes: 1, command: "python3" }];
    second.kill("SIGKILL");
    await once(second, "exit");
    const node = { gpus: [], jobs: [{ ...run, processes, omittedProcesses: 0 }], faults: [] };
    expect((await runs.look(node, new AbortController().signal)).runs).toMatchObject([
      { ranks: [{ gpu: null }, { process: "ended", gpu: "0000:3b:00.0" }] },
    ]);
  });

  it("keeps a lost GPU of a rank that has several, but not one that the rank has released", async () => {
    const [first] = [train(0), train(1)];
    const runs = watch();
    const run = (await until(runs, bothMove)) as NodeRun;
    const rankWith = async (used: readonly string[], lost?: string) => {
      const processes = used.map((gpu) => ({ pid: first.pid ?? 0, gpu, memoryBytes: 1, command: "python3" }));
      const gpus = ["a", "b", "c"].map(
        (busId) => ({ uuid: busId, busId, memoryTotalBytes: busId === lost ? null : 1 }) as GpuStatus,
      );
      const node = { gpus, jobs: [{ ...run, processes, omittedProcesses: 0 }], faults: [] };
      return (await runs.look(node, new AbortController().signal)).runs[0]?.ranks[0];
    };
    expect(await rankWith(["a", "b", "c"])).toMatchObject({ gpu: "a", otherGpus: ["b", "c"] });
    for (const _ of [1, 2]) expect(await rankWith(["a"], "b")).toMatchObject({ gpu: "a", otherGpus: ["b"] });
    expect(await rankWith(["a"])).not.toHaveProperty("otherGpus");
  });

  it("gives a rank to its run that ends while it is read for the first time", async () => {
    const [first] = [train(0), train(1)];
    await until(watch(), bothMove);
    const runs = watch();
    // It has read the files and the states by now, and not yet the environments.
    const looking = look(runs);
    first.kill("SIGKILL");
    while (!readFileSync(`/proc/${first.pid}/stat`, "utf8").includes(") Z "));
    await looking;
    expect((await look(runs)).runs).toMatchObject([
      { id: "4711", ranks: [{ rank: 0, process: "ended" }, { rank: 1 }] },
    ]);
  });

  it("knows after its own restart how a rank ended meanwhile", async () => {
    const last = train(0, "if i == 40: raise ValueError('bad sample')");
    const before = watch();
    await until(before, (run) => (run?.ranks[0]?.progress?.step ?? 0) > 1);
    const remembered = before.remembered();
    expect(remembered).toMatchObject([{ pid: last.pid, rank: 0 }]);
    await new Promise((ended) => last.once("exit", ended));
    const runs = watch(remembered);
    await look(runs);
    ahead = 20;
    const { ended } = await look(runs);
    ahead = 0;
    expect(ended).toMatchObject([
      { failed: true, step: 40, first: { rank: 0, how: "ValueError: bad sample" } },
    ]);
  });

  it("reads neither links nor other files, and removes what a rank left ten minutes after its end", async () => {
    const last = train(0);
    const runs = watch();
    await until(runs, (run) => (run?.ranks[0]?.progress?.step ?? 0) > 1);
    const [name = ""] = readdirSync(folder);
    symlinkSync(join(folder, name), join(folder, "a".repeat(24)));
    writeFileSync(join(folder, "b".repeat(24)), Buffer.alloc(600, "x"));
    expect((await look(runs)).runs[0]?.ranks).toHaveLength(1);
    last.kill("SIGKILL");
    await until(runs, (run) => run === undefined || run.ranks[0]?.process === "ended");
    // The process may have ended between the look at its file and that at its state.
    await look(runs);
    expect(readdirSync(folder)).toContain(name);
    ahead = 700;
    await look(runs);
    ahead = 0;
    expect(readdirSync(folder)).not.toContain(name);
  });

  it("sees at its first look that a rank is at work, as after a start in the midst of an evaluation", async () => {
    train(0, "while i == 5: pass");
    await until(
      watch(),
      (run) => run?.ranks[0]?.progress?.step === 5 && run.ranks[0].progress.phase === "step",
    );
    // The status files have their own clock, so this one must have said nothing for a minute.
    const path = join(folder, readdirSync(folder)[0] ?? "");
    const bytes = readFileSync(path);
    bytes.writeDoubleLE(Math.max(0, bytes.readDoubleLE(phaseAtByte) - 60), phaseAtByte);
    writeFileSync(path, bytes, { flag: "r+" });
    const firstLook = async () => (await look(watch())).runs[0]?.ranks[0]?.work?.by;
    await expect.poll(firstLook, { timeout: 30_000 }).toBe("processor");
  });

  it("does not raise the hang timeout when the agent is preempted while reading its clock", async () => {
    train(0, "if i == 5: time.sleep(3600)");
    let preemptionMs = 0;
    const nowSeconds = (): number => {
      const now = Date.now() / 1000;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, preemptionMs);
      return now;
    };
    const isHung = (run: NodeRun | undefined): boolean =>
      run?.ranks[0]?.progress?.step === 5 && run.ranks[0].progress.phase === "step";
    await until(watch(), isHung);
    const runs = createRunWatch({ folder, hostRoot: "/", nowSeconds, before: [] });
    const before = (await look(runs)).runs[0]?.ranks[0];
    await sleep(600);
    preemptionMs = 20;
    await look(runs);
    preemptionMs = 0;
    const after = (await look(runs)).runs[0]?.ranks[0];
    expect(after?.stops).toEqual({ working: 0, inLoop: 0, outside: 0 });
    expect(after?.progress).toEqual(before?.progress);
  });
});

it.skipIf(!hasPython).each([
  [{}, { target: "4711", appends: false }],
  [{ SLURM_OPEN_MODE: "t" }, { target: "4711", appends: false }],
  [
    { SLURM_OPEN_MODE: "a", SLURM_ARRAY_JOB_ID: "4711", SLURM_ARRAY_TASK_ID: "0" },
    { target: "4711_0", appends: true },
  ],
])("reports how to requeue a job with the environment %o", async (env, requeue) => {
  train(0, "pass", env);
  expect((await until(watch(), (run) => run?.kind === "slurm"))?.requeue).toEqual({
    ...requeue,
    uid: process.getuid?.(),
  });
});
