import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { JobDetail } from "@ringrift/protocol";
import type { AlertList } from "@ringrift/protocol/internal";
import { freePort } from "../cluster/cluster.ts";
import { type Program, startProgram, todaysPrograms, waitFor } from "../cluster/program.ts";
import type { RunCase } from "./cases.ts";
import { trainerModule } from "./training.ts";

const scripts = fileURLToPath(new URL("cases/", import.meta.url));
/** A healthy run is observed for this much longer than the longest hang timeout. */
const marginSeconds = 40;
const mostSeconds = 600;
const importTimeoutMs = 15_000;

/** One server and one agent, with a folder for the ranks. */
export interface Watch {
  readonly folder: string;
  readonly runs: string;
  readonly server: string;
  readonly agent: Program;
}

export async function withWatch<T>(
  use: (watch: Watch) => Promise<T>,
  programs: string = todaysPrograms,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-runs-"));
  const runs = join(folder, "runs");
  const port = await freePort();
  const common = { RINGRIFT_SERVERS: `ws://127.0.0.1:${port}/mesh`, RINGRIFT_DATA_DIR: folder };
  const leader = startProgram(
    "health-server",
    ["--port", String(port)],
    {
      ...common,
      RINGRIFT_NODE_ID: "server-1",
    },
    programs,
  );
  const agent = startProgram(
    "node-agent",
    [],
    {
      ...common,
      RINGRIFT_NODE_ID: "gpu-1",
      RINGRIFT_AGENT_PORT: "0",
      RINGRIFT_RUNS: runs,
    },
    programs,
  );
  const server = `http://127.0.0.1:${port}`;
  try {
    await waitFor("the agent", async () => (await fetch(`${server}/v1/nodes/gpu-1`)).ok || null);
    return await use({ folder, runs, server, agent });
  } finally {
    await Promise.all([leader.kill("SIGKILL"), agent.kill("SIGKILL")]);
    rmSync(folder, { recursive: true, force: true });
  }
}

/** What people were told of a case. */
export interface Outcome {
  readonly runCase: RunCase;
  readonly isRight: boolean;
  /** Each headline once, without its time, then each alert. */
  readonly told: readonly string[];
  /** From its last step, or its start, until it was called stuck. */
  readonly stuckAfterSeconds: number | null;
  readonly output: string;
}

interface Watched {
  readonly runCase: RunCase;
  readonly id: string;
  readonly titles: Set<string>;
  readonly alerts: Set<string>;
  stuckAfterSeconds: number | null;
}

/**
 * Runs the cases side by side, each as a job of its own.
 *
 * @param timeoutSeconds The hang timeout of `programs` outside the training loop.
 */
export async function watchCases(
  cases: readonly RunCase[],
  python: string,
  programs: string = todaysPrograms,
  timeoutSeconds: number = 210,
): Promise<readonly Outcome[]> {
  const quietSeconds = timeoutSeconds + marginSeconds;
  return await withWatch(async (watch) => {
    const all = cases.map(
      (runCase, index): Watched => ({
        runCase,
        id: String(7001 + index),
        titles: new Set(),
        alerts: new Set(),
        stuckAfterSeconds: null,
      }),
    );
    try {
      // On a busy machine the server may close a connection just as it is used again.
      const observe = (): Promise<void> => look(all, watch.server).catch(() => look(all, watch.server));
      for (const one of all) {
        await start(one, watch, python);
        await waitForImports(join(watch.folder, one.id));
        await observe();
      }
      const begun = performance.now();
      for (let seconds = 0; seconds < mostSeconds; seconds = (performance.now() - begun) / 1000) {
        await observe();
        if (seconds > quietSeconds && all.every((one) => isRight(one) || one.alerts.size > 0)) break;
        await sleep(2000);
      }
    } finally {
      killAllOf(watch.folder);
    }
    return all.map((one) => ({
      ...one,
      isRight: isRight(one),
      told: [...one.titles, ...one.alerts],
      output: readFileSync(join(watch.folder, one.id, "output"), "utf8").slice(-600),
    }));
  }, programs);
}

/** It was told as it must be. A hang is one alert and has no other reason; all else is none. */
function isRight({ runCase: { says }, titles, alerts }: Watched): boolean {
  const isWrong = (title: string): boolean => /stuck/i.test(title) && title !== says;
  return titles.has(says) && ![...titles].some(isWrong) && alerts.size === (says.startsWith("Stuck") ? 1 : 0);
}

async function start({ runCase, id }: Watched, watch: Watch, python: string): Promise<void> {
  const [script = "", ...args] = runCase.command.split(" ");
  const [count, world] =
    typeof runCase.ranks === "number" ? [runCase.ranks, runCase.ranks] : (runCase.ranks ?? [1, null]);
  const cwd = join(watch.folder, id);
  mkdirSync(cwd);
  const output = openSync(join(cwd, "output"), "a");
  const port = String(await freePort());
  const env = {
    PATH: process.env.PATH,
    HOME: cwd,
    PYTHONPATH: `${trainerModule}:${scripts}`,
    PYTHONDONTWRITEBYTECODE: "1",
    OMP_NUM_THREADS: "1",
    GLOO_SOCKET_IFNAME: "lo",
    RINGRIFT_RUNS: watch.runs,
    SLURM_JOB_ID: id,
    MASTER_ADDR: "127.0.0.1",
    MASTER_PORT: port,
    PORT: port,
    ...runCase.env,
  };
  for (let rank = 0; rank < count; rank += 1) {
    const place =
      world === null ? {} : { RANK: String(rank), LOCAL_RANK: String(rank), WORLD_SIZE: String(world) };
    const stdio = ["ignore", output, output] satisfies ["ignore", number, number];
    spawn(python, [join(scripts, script), ...args], { cwd, env: { ...env, ...place }, stdio });
  }
}

async function look(all: readonly Watched[], server: string): Promise<void> {
  const { alerts } = (await (await fetch(`${server}/v1/alerts`)).json()) as AlertList;
  for (const one of all) {
    const firing = alerts.filter(
      ({ subject, state }) => subject === `job:slurm:${one.id}` && state === "firing",
    );
    for (const { summary } of firing) one.alerts.add(`alert: ${summary}`);
    const { job, headline, timestamp } = (await (
      await fetch(`${server}/v1/jobs/${one.id}`)
    ).json()) as Partial<JobDetail>;
    if (headline === undefined || headline.title.startsWith("Step ")) continue;
    one.titles.add(headline.title.replace(/ for [\d.]+ (?:s|min)(?: \d+ s)?/, ""));
    const { motion, stepAt, since } = job?.progress ?? {};
    if (motion === "stuck") one.stuckAfterSeconds ??= (timestamp ?? 0) - (stepAt ?? since ?? 0);
  }
}

/** If all cases imported PyTorch at once, each would get so little CPU time that it would look stuck. */
async function waitForImports(home: string): Promise<void> {
  const deadline = performance.now() + importTimeoutMs;
  let isRunnable = true;
  while (isRunnable && performance.now() < deadline) {
    await sleep(500);
    isRunnable = false;
    forEachProcess(home, (pid) => {
      isRunnable ||= /^State:\s+[RD]/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
    });
  }
}

export function killAllOf(folder: string): void {
  forEachProcess(`${folder}/`, (pid) => process.kill(pid, "SIGKILL"));
}

/** Launchers and notebooks give their processes sessions of their own, but all inherit HOME. */
function forEachProcess(homePrefix: string, visit: (pid: number) => void): void {
  for (const pid of readdirSync("/proc").filter(Number)) {
    try {
      if (`\0${readFileSync(`/proc/${pid}/environ`, "utf8")}`.includes(`\0HOME=${homePrefix}`))
        visit(Number(pid));
    } catch {
      // It has ended, or is another user's.
    }
  }
}
