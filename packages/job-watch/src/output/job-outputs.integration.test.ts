import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseProcessState } from "@ringrift/files/internal";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { RunOutput } from "../ends/job-outcome.ts";
import { endedRank, type KnownRank, seenRank } from "../ranks/known-rank.ts";
import { owner, readingOf } from "../ranks/rank.test.kit.ts";
import { createJobOutputs, type JobOutputs } from "./job-outputs.ts";

const never = new AbortController().signal;
const now = (): number => Date.now() / 1000;
const traceback = (error: string): string =>
  `Traceback (most recent call last):\n  File "a.py", line 1, in f\n${error}\n`;
let directory = "";
let outputs: JobOutputs;
const children = new Map<KnownRank, ChildProcess>();
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "ringrift-output-"));
  outputs = createJobOutputs("/", now);
});
afterEach(() => {
  for (const child of children.values()) child.kill("SIGKILL");
  children.clear();
  outputs.keepOnly([]);
  rmSync(directory, { recursive: true });
});

/** A rank that copies its stdin to its stdout, which is redirected like this. */
async function start(rank: number, redirect: string, fields: Partial<KnownRank> = {}): Promise<KnownRank> {
  // Without the subshell, the rank's stdout would briefly be the PID file.
  const child = spawn("sh", ["-c", `sh -c '(echo $$ >pid${rank}); exec cat' ${redirect}`], {
    cwd: directory,
  });
  const readPid = (): number => Number(readFileSync(join(directory, `pid${rank}`), "utf8"));
  await expect.poll(readPid).toBeGreaterThan(0);
  const pid = readPid();
  const startTicks = parseProcessState(readFileSync(`/proc/${pid}/stat`, "utf8"))?.startTicks ?? 0;
  const known = {
    ...seenRank(undefined, readingOf(rank, { pid, startTicks, startedAt: now() }), undefined, now()),
    ...fields,
  };
  children.set(known, child);
  // tee opens its file a moment after the pipeline starts.
  if (redirect.includes("tee")) await expect.poll(() => readdirSync(directory)).toContain("log");
  await outputs.hold(known, never);
  return known;
}

async function finish(ranks: readonly KnownRank[], ...texts: string[]): Promise<RunOutput> {
  outputs.keepOnly([...children.keys()]);
  // The size of a file is measured in the background.
  await outputs.read(ranks, never);
  for (const [index, rank] of ranks.entries()) {
    const child = children.get(rank) as ChildProcess;
    child.stdin?.end(texts[index] ?? "");
    await once(child, "exit");
  }
  return await outputs.read(
    ranks.map((rank) => endedRank(rank, null, now())),
    never,
  );
}

const exceptions = ({ logs }: RunOutput): readonly unknown[] =>
  logs.flat().map(({ exception, rank }) => [exception, rank]);

it("reads the last words of a deleted file, passes on no text, and then releases the file", async () => {
  const rank = await start(0, ">log");
  rmSync(join(directory, "log"));
  const output = await finish([rank], traceback("ValueError: CANARY"));
  expect(exceptions(output)).toEqual([["ValueError", null]]);
  expect(JSON.stringify(output)).not.toContain("CANARY");
  const held = (): readonly string[] =>
    readdirSync("/proc/self/fd", { withFileTypes: true }).flatMap(({ name }) => {
      try {
        return readlinkSync(`/proc/self/fd/${name}`).startsWith(directory) ? name : [];
      } catch {
        return [];
      }
    });
  expect(held()).toHaveLength(1);
  outputs.keepOnly([]);
  await expect.poll(held).toEqual([]);
});

it("attributes a file to the only rank that writes to it", async () => {
  const ranks = [await start(0, ">log0"), await start(1, ">log1")];
  expect(exceptions(await finish(ranks, "", traceback("KeyError: 7")))).toEqual([["KeyError", 1]]);
});

it("ignores what an earlier attempt wrote to the file", async () => {
  writeFileSync(join(directory, "log"), traceback("KeyError: 7"));
  const rank = await start(0, ">>log", { startedAt: now() + 60 });
  expect(await finish([rank], "done\n")).toEqual({ status: "read", logs: [[]] });
});

it("follows a pipe to tee's file", async () => {
  expect(
    exceptions(await finish([await start(0, "| tee log >/dev/null")], traceback("KeyError: 7"))),
  ).toHaveLength(1);
});

it("takes nothing from a pipe or a FIFO", async () => {
  const reader = spawn("sh", ["-c", "mkfifo fifo && exec cat fifo >copy"], { cwd: directory });
  const copied = once(reader, "exit");
  await expect.poll(() => readdirSync(directory)).toContain("fifo");
  expect((await finish([await start(0, ">fifo")], "all of it\n")).status).toBe("unreadable");
  await copied;
  expect(readFileSync(join(directory, "copy"), "utf8")).toBe("all of it\n");
  expect((await finish([await start(1, "| cat >/dev/null")])).status).toBe("not_a_file");
});

it("does not read a file that the job cannot write, or that two jobs write", async () => {
  writeFileSync(join(directory, "secret"), traceback("KeyError: 7"));
  expect((await finish([await start(0, "1<secret")])).status).toBe("not_a_file");
  const rank = await start(1, ">>log");
  await start(2, ">>log", { owner: { ...owner, id: "4712" } });
  expect(await finish([rank], traceback("KeyError: 7"))).toEqual({ status: "shared", logs: [[]] });
});

it("reads only the tail of a large file", async () => {
  const text = `${traceback("KeyError: 7")}${"x".repeat(5 * 2 ** 20)}\n${traceback("ValueError: 8")}`;
  expect(exceptions(await finish([await start(0, ">log")], text))).toEqual([["ValueError", null]]);
});

it("reads a pod's log from the kubelet's directory", async () => {
  const containerId = "c".repeat(64);
  for (const path of ["var/log/containers", "var/log/pods/ml_a_1/main"])
    mkdirSync(join(directory, path), { recursive: true });
  const lines = traceback("KeyError: 7").trimEnd().split("\n");
  writeFileSync(
    join(directory, "var/log/pods/ml_a_1/main/0.log"),
    lines.map((line) => `2027-01-15T08:00:00.1Z stderr F ${line}\n`).join(""),
  );
  symlinkSync(
    "/var/log/pods/ml_a_1/main/0.log",
    join(directory, `var/log/containers/a_ml_main-${containerId}.log`),
  );
  outputs = createJobOutputs(directory, now);
  const reading = readingOf(0, { owner: { ...owner, kind: "kubernetes" }, containerId, startedAt: now() });
  expect(
    exceptions(await outputs.read([seenRank(undefined, reading, undefined, now())], never)),
  ).toHaveLength(1);
});

it("gives each launch only its own part of a shared file", async () => {
  let clock = 0;
  outputs = createJobOutputs("/", () => now() + clock);
  const first = await start(0, ">>log");
  const exit = `failed (exitcode: 1) local_rank: 0 (pid: ${first.pid}) of binary: python\n`;
  await finish([first], `${traceback("KeyError: 1")}${exit}will restart worker group\n`);
  clock = 2;
  const second = await start(1, ">>log");
  const exceptions = ({ logs }: RunOutput) => logs.flat().map(({ exception }) => exception);
  expect(exceptions(await finish([second], traceback("TypeError: 2")))).toEqual(["TypeError"]);
  expect((await outputs.read([first], never, true)).logs).toMatchObject([
    [{ exception: "KeyError" }, { rule: "root_cause", rank: 0 }],
  ]);
});
