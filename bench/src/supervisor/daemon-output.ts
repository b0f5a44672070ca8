import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Figure, median } from "../figure.ts";
import { sleep } from "../timed.ts";
import { OwnSupervisor, withOwn } from "./own-supervisor.ts";

const trainSeconds = 20;
const writeSeconds = 10;
const trainings = 3;

/**
 * A training that writes 1 MB/s: a step is so much computing, then 10 kB of output. It tells its steps and its longest write in a
 * file. Arguments: seconds, file.
 */
const trainer = `
  const { writeSync, writeFileSync } = require("node:fs");
  const [seconds, file] = process.argv.slice(1);
  const line = "step ".padEnd(99, "x") + "\\n", text = line.repeat(100), start = performance.now();
  let steps = 0, longestMs = 0;
  const idle = new Int32Array(new SharedArrayBuffer(4));
  while (performance.now() - start < seconds * 1000) {
    for (let i = 0, x = 0; i < 2e6; i += 1) x = (x * 31 + i) | 0;
    const from = performance.now();
    writeSync(1, text);
    longestMs = Math.max(longestMs, performance.now() - from);
    steps += 1;
    Atomics.wait(idle, 0, 0, Math.max(0, start + steps * 10 - performance.now()));
  }
  writeFileSync(file, JSON.stringify({ steps, longestMs }));
`;

/** Writes 10 MB/s in blocks of 100 kB, lines of 100 bytes. Argument: seconds. */
const writer = `
  const { writeSync } = require("node:fs");
  const text = ("x".repeat(99) + "\\n").repeat(1000), start = performance.now(), idle = new Int32Array(new SharedArrayBuffer(4));
  for (let i = 1; performance.now() - start < process.argv[1] * 1000; i += 1) {
    for (let at = 0; at < text.length; ) at += writeSync(1, text.slice(at));
    Atomics.wait(idle, 0, 0, Math.max(0, start + i * 10 - performance.now()));
  }
`;

interface Training {
  readonly steps: number;
  readonly longestMs: number;
}

/** What supervision costs a daemon that writes, while its supervisor is dead, and what the output costs us. */
export async function run(): Promise<Figure[]> {
  console.error("  job output with a killed supervisor");
  const runs: { readonly ours: Training; readonly free: Training }[] = [];
  for (let run = 0; run < trainings; run += 1) runs.push(await trainBeside());
  const peer = { name: "the same, writing to /dev/null", version: process.version };
  const ratios = runs.map(({ ours, free }) => ours.steps / free.steps);
  const longest = runs.map(({ ours }) => ours.longestMs);
  return [
    { name: "output_training_steps_ratio", unit: "", value: median(ratios), runs: ratios },
    {
      name: "output_longest_write_ms",
      unit: "ms",
      value: Math.max(...longest),
      runs: longest,
      peer: { ...peer, value: Math.max(...runs.map(({ free }) => free.longestMs)) },
    },
    await writingCost(),
  ];
}

/** Two trainings at the same time: one under a supervisor that is killed at once, one alone. */
async function trainBeside(): Promise<{ readonly ours: Training; readonly free: Training }> {
  const folder = mkdtempSync(join(tmpdir(), "bench-output-"));
  const [oursFile, freeFile] = [join(folder, "ours"), join(folder, "free")];
  const command = (file: string): string[] => [process.execPath, "-e", trainer, String(trainSeconds), file];
  const supervisor = new OwnSupervisor(join(folder, "state"), [
    { name: "trainer", command: command(oursFile), restart: { mode: "never" } },
  ]);
  try {
    while ((await supervisor.ask("usage")).running < 1) await sleep(10);
    process.kill(supervisor.pid, "SIGKILL");
    const [program = "", ...args] = command(freeFile);
    await once(spawn(program, args, { stdio: "ignore" }), "exit");
    await sleep(1_000);
    const read = (file: string): Training => JSON.parse(readFileSync(file, "utf8"));
    return { ours: read(oursFile), free: read(freeFile) };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The processor time of supervisor and log writer together, beside `cat` that only copies the same into a file. */
async function writingCost(): Promise<Figure> {
  console.error("  a daemon that writes 10 MB/s");
  const command = [process.execPath, "-e", writer, String(writeSeconds + 5)];
  const value = await withOwn(
    [{ name: "writer", command, restart: { mode: "never" } }],
    async (supervisor) => {
      const pids = [supervisor.pid, ...childrenOf(supervisor.pid).filter(isLogWriter)];
      return await coresOf(pids);
    },
    false,
  );
  const folder = mkdtempSync(join(tmpdir(), "bench-output-"));
  const copy = spawn("sh", [
    "-c",
    `"$0" -e "$1" ${writeSeconds + 3} | cat > ${join(folder, "copy")}`,
    process.execPath,
    writer,
  ]);
  await sleep(1_000);
  const cat = childrenOf(copy.pid ?? 0).filter((pid) => commandOf(pid).startsWith("cat"));
  const copied = await coresOf(cat);
  await once(copy, "exit");
  rmSync(folder, { recursive: true });
  return {
    name: "output_10_mb_per_second_cores",
    unit: "cores",
    value,
    peer: { name: "cat", version: "into one file", value: copied },
  };
}

async function coresOf(pids: readonly number[]): Promise<number> {
  const used = (): number => pids.reduce((sum, pid) => sum + secondsOf(pid), 0);
  const [before, from] = [used(), performance.now()];
  await sleep(writeSeconds * 1000);
  return (used() - before) / ((performance.now() - from) / 1000);
}

/** Processor time of all threads, exact: clock ticks miss what wakes up often and briefly. */
function secondsOf(pid: number): number {
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => {
    const [nanoseconds = "0"] = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8").split(" ");
    return sum + Number(nanoseconds) / 1e9;
  }, 0);
}

function childrenOf(pid: number): number[] {
  return readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim().split(" ").map(Number);
}

function isLogWriter(pid: number): boolean {
  return commandOf(pid).includes("log/writer/main");
}

function commandOf(pid: number): string {
  return readFileSync(`/proc/${pid}/cmdline`, "latin1");
}
