import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { afterAll, describe, expect, it, vi } from "vitest";
import { processEntry } from "./marked-process.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-earlier-"));
afterAll(() => rmSync(folder, { recursive: true }));

const isAlive = (pid: number): boolean => processEntry(pid)?.isOver === false;

/** Starts an agent's part that runs a program which ignores signals, and which starts another one in a session of its own. */
async function startRun(name: string): Promise<{ owner: ChildProcess; pids: readonly number[] }> {
  const program = join(folder, name);
  const pidFile = `${program}.pids`;
  const lines = ["#!/bin/bash", "trap '' TERM HUP INT", "setsid sleep 1000 &", `echo $$ $! > ${pidFile}.new`];
  // The write fills the pipe, so it blocks until the owner has started the guard and reads the output.
  const awaitGuard = "head -c 500000 /dev/zero >&2";
  writeFileSync(program, [...lines, awaitGuard, `mv ${pidFile}.new ${pidFile}`, "wait", ""].join("\n"));
  chmodSync(program, 0o755);
  const main = fileURLToPath(new URL("earlier-runs.test.program.ts", import.meta.url));
  const owner = spawn(process.execPath, [main, program], { stdio: "inherit" });
  while (!existsSync(pidFile)) await sleep(20);
  return { owner, pids: readFileSync(pidFile, "utf8").trim().split(" ").map(Number) };
}

async function end(owner: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  owner.kill(signal);
  await once(owner, "exit");
}

describe("what a check started", () => {
  it("ends with its agent, where that is stopped", async () => {
    const { owner, pids } = await startRun("stopped");
    await end(owner, "SIGTERM");
    await vi.waitFor(() => expect(pids.map(isAlive)).toEqual([false, false]));
  });

  it("ends where its agent is killed; what had left its group, at the next agent's first run", async () => {
    const killed = await startRun("killed");
    const living = await startRun("living");
    await end(killed.owner, "SIGKILL");
    await vi.waitFor(() => expect(killed.pids.map(isAlive)).toEqual([false, true]));
    // Another test of the same process may have looked already.
    vi.resetModules();
    const { createProgramRunner } = await import("./program-run.ts");
    const run = createProgramRunner({ program: "true", timeoutMs: 20_000, nowSeconds: () => 0 });
    expect(await run([], new AbortController().signal)).toMatchObject({ kind: "exited", code: 0 });
    expect(killed.pids.map(isAlive)).toEqual([false, false]);
    expect(living.pids.map(isAlive)).toEqual([true, true]);
    await end(living.owner, "SIGKILL");
    await vi.waitFor(() => expect(living.pids.map(isAlive)).toEqual([false, true]));
    for (const pid of living.pids.slice(1)) process.kill(pid, "SIGKILL");
  });
});
