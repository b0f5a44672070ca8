import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import type { NodeRun } from "@ringrift/protocol";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { createJobStacks, type JobStackOptions } from "./job-stacks.ts";

/** Above the kernel's highest PID. */
const firstPid = 5_000_000;
const job = { kind: "slurm", id: "7", name: "", user: null } as const;
const runOf = (loadAt = 0, count = 2): NodeRun => ({
  ...job,
  command: "",
  seenAt: 0,
  startedAt: 0,
  world: count,
  ranks: Array.from({ length: count }, (_, rank) => ({
    pid: firstPid + rank,
    rank,
    gpu: "0",
    process: "running",
    processAt: 0,
    load: { kind: "weak", at: loadAt, usualWatts: 600 },
    progress: null,
  })),
});
const printStack = `echo '[{"frames":[{"name":"CANARY","filename":"train.py","line":1}]}]'`;

// Only root can create a trusted executable.
describe.runIf(process.getuid?.() === 0)("stack capture", () => {
  let directory: string;
  let program: string;
  let now: number;
  let warnings: string[];
  const calls = (): string[] => readFileSync(join(directory, "calls"), "utf8").split("\n").filter(Boolean);
  const install = (body: string): void =>
    writeFileSync(program, `#!/bin/sh\ncd ${directory}\necho "$*" >>calls\n${body}\n`, { mode: 0o755 });
  function start(options: Partial<JobStackOptions> = {}, run = runOf()) {
    const warn = (message: string): void => void warnings.push(message);
    const stacks = createJobStacks({
      jobStacks: true,
      pySpy: program,
      hostRoot: "/",
      nowSeconds: () => now,
      sampleGapMs: 1,
      warn,
      ...options,
    });
    stacks.decorate([run]);
    return stacks;
  }
  const states = ([run]: readonly NodeRun[]) => run?.ranks.map(({ stack }) => stack?.state);

  beforeEach(() => {
    directory = mkdtempSync("/opt/ringrift-py-spy-");
    program = join(directory, "py-spy");
    [now, warnings] = [0, []];
    writeFileSync(join(directory, "calls"), "");
    install(printStack);
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  it("announces py-spy without running it", async () => {
    const stacks = start();
    await vi.waitFor(() => expect(states(stacks.decorate([runOf()]))).toEqual(["unsampled", "unsampled"]));
    expect(calls()).toEqual([]);
  });

  it("reports three samples without their frames, until a rank moves or the requests stop", async () => {
    const stacks = start();
    await stacks.sample(job);
    expect(calls()).toHaveLength(6);
    expect(calls()).toContain(`dump --nonblocking --json --full-filenames --pid ${firstPid}`);
    expect(states(stacks.decorate([runOf()]))).toEqual(["blocked", "blocked"]);
    expect(JSON.stringify(stacks.decorate([runOf()]))).not.toMatch(/CANARY|train/);
    expect(states(stacks.decorate([runOf(5)]))).toEqual(["unsampled", "unsampled"]);
    await stacks.sample(job);
    now = 181;
    expect(states(stacks.decorate([runOf(5)]))).toEqual(["unsampled", "unsampled"]);
  });

  it("backs off during a long hang", async () => {
    const stacks = start();
    const sampledAt: number[] = [];
    for (; now <= 3000; now += 60) {
      const before = calls().length;
      await stacks.sample(job);
      if (calls().length > before) sampledAt.push(now);
    }
    expect(sampledAt).toEqual([0, 60, 180, 420, 900, 1800, 2700]);
  });

  it("tolerates one failed dump", async () => {
    install(`mkdir "failed$5" 2>/dev/null && exit 1\n${printStack}`);
    const stacks = start();
    await stacks.sample(job);
    expect(states(stacks.decorate([runOf()]))).toEqual(["blocked", "blocked"]);
  });

  it("runs at most 4 processes at once", async () => {
    install(`touch "busy$5"; sleep 0.1; ls busy* | wc -l >>counts; rm "busy$5"\n${printStack}`);
    const { groups } = await start({}, runOf(0, 12)).dump(job);
    expect(groups[0]?.processes).toHaveLength(12);
    expect(
      Math.max(...readFileSync(join(directory, "counts"), "utf8").split("\n").map(Number)),
    ).toBeLessThanOrEqual(4);
  });

  it("explains denied access without quoting py-spy", async () => {
    install("echo 'Permission Denied: CANARY' >&2; exit 1");
    const stacks = start();
    await stacks.sample(job);
    const response = await stacks.dump(job);
    expect(warnings).toEqual([expect.stringContaining("CAP_SYS_PTRACE")]);
    expect(response.failures[0]?.reason).toContain("CAP_SYS_PTRACE");
    expect(JSON.stringify([response, warnings])).not.toContain("CANARY");
  });

  it.each<[string, () => Partial<JobStackOptions> | undefined, string]>([
    ["it is disabled", () => ({ jobStacks: false }), "STACKS_DISABLED"],
    ["the host is simulated", () => ({ hostRoot: directory }), "STACKS_DISABLED"],
    ["a user owns the file", () => void chownSync(program, 1000, 0), "PY_SPY_UNTRUSTED"],
    ["the file is group-writable", () => void chmodSync(program, 0o775), "PY_SPY_UNTRUSTED"],
    ["its directory is world-writable", () => void chmodSync(directory, 0o1757), "PY_SPY_UNTRUSTED"],
    [
      "a link leads below a user's directory",
      () => {
        mkdirSync(join(directory, "home/bin"), { recursive: true });
        writeFileSync(join(directory, "home/bin/py-spy"), readFileSync(program), { mode: 0o755 });
        chownSync(join(directory, "home"), 1000, 0);
        symlinkSync("home/bin/py-spy", join(directory, "link"));
        return { pySpy: join(directory, "link") };
      },
      "PY_SPY_UNTRUSTED",
    ],
    [
      "it is only on the PATH",
      () => {
        symlinkSync("py-spy", join(directory, "py-spy-on-path"));
        vi.stubEnv("PATH", `${directory}:${process.env.PATH}`);
        return { pySpy: "py-spy-on-path" };
      },
      "PY_SPY_MISSING",
    ],
  ])("never runs py-spy if %s", async (_, prepare, code) => {
    const stacks = start(prepare());
    await stacks.sample(job);
    await expect(stacks.dump(job)).rejects.toMatchObject({ code, nextStep: expect.any(String) });
    expect(states(stacks.decorate([runOf()]))).toEqual([undefined, undefined]);
    expect(calls()).toEqual([]);
  });

  it("checks the file again before each use", async () => {
    const stacks = start();
    await stacks.dump(job);
    chmodSync(program, 0o777);
    await expect(stacks.dump(job)).rejects.toMatchObject({ code: "PY_SPY_UNTRUSTED" });
  });
});
