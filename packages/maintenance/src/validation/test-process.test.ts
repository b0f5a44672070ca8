import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { processEntry } from "@ringrift/probe-kit/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { maxOutputBytes, runTestProcess, type TestCommand, type TestRun } from "./test-process.ts";

const isGone = (pid: string): boolean => /^\d+\n?$/.test(pid) && processEntry(Number(pid))?.isOver !== false;

function run(
  script: string,
  more: Partial<TestCommand> = {},
  signal = new AbortController().signal,
): Promise<TestRun> {
  return runTestProcess({ argv: ["/bin/sh", "-c", script], env: {}, timeoutSeconds: 60, ...more }, signal);
}

async function abortAfter(setup: string, more: Partial<TestCommand> = {}): Promise<TestRun> {
  const directory = mkdtempSync(join(tmpdir(), "test-process-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [READY, abort] = [join(directory, "ready"), new AbortController()];
  const running = run(
    `${setup}; : > "$READY"; while :; do sleep 0.05; done`,
    { ...more, env: { READY } },
    abort.signal,
  );
  await vi.waitUntil(() => existsSync(READY), 20_000);
  abort.abort();
  return await running;
}

it("lets an aborted test clean up", async () => {
  expect(await abortAfter("trap 'echo canceled; exit 0' TERM")).toMatchObject({
    end: "aborted",
    code: null,
    stdout: "canceled\n",
  });
});

it("kills a test that ignores SIGTERM, including a child in another session", async () => {
  const { killedBy, stdout, survivors } = await abortAfter("trap '' TERM; setsid sleep 60 & echo $!", {
    graceMs: 50,
  });
  expect([killedBy, isGone(stdout), survivors]).toEqual(["SIGKILL", true, []]);
});

it("stops what a successful test leaves behind", async () => {
  const { code, stdout } = await run("env -i sleep 60 & echo $!");
  expect([code, isGone(stdout)]).toEqual([0, true]);
});

it("keeps only the end of excessive output", async () => {
  const { stdout, isTruncated } = await run("head -c 10000000 /dev/zero; echo end");
  expect([stdout.length, stdout.slice(-4), isTruncated]).toEqual([maxOutputBytes, "end\n", true]);
});

it("does not pass on the caller's GPU selection", async () => {
  vi.stubEnv("CUDA_VISIBLE_DEVICES", "0");
  expect((await run("echo $CUDA_VISIBLE_DEVICES$OWN", { env: { OWN: "own" } })).stdout).toBe("own\n");
});
