import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseProcessState } from "@ringrift/files/internal";
import { runProbe } from "@ringrift/probe-kit";
import { concluded, startCheck } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it, onTestFinished } from "vitest";
import { watchedHost } from "./host-files.test.kit.ts";
import { chooseProcesses, type KnownProcess, nextKnown } from "./process-table.ts";
import { judgeProcesses, processesCheck } from "./processes.ts";

const concludeProcesses = concluded(judgeProcesses);

const text = (path: string) =>
  readFileSync(fileURLToPath(new URL(`../../../probes/fixtures/proc/${path}`, import.meta.url)), "utf8");

describe("processes", () => {
  const known = (pid: number, fields: Partial<KnownProcess> = {}): KnownProcess => ({
    pid,
    name: "x",
    letter: "S",
    parent: 1,
    startTicks: 1,
    blockedRuns: 0,
    command: "",
    ...fields,
  });
  const table = (...processes: KnownProcess[]) => new Map(processes.map((each) => [each.pid, each]));

  it("reads names with blanks and brackets", () => {
    expect(parseProcessState(text("2/stat"))).toMatchObject({
      pid: 2,
      name: "train (rank 0) x",
      letter: "D",
      parent: 1,
      startTicks: 77,
    });
  });

  it("calls a process stuck only when two runs in a row see it in uninterruptible sleep", () => {
    const blocked = { pid: 7, name: "x", letter: "D", parent: 1, startTicks: 1 };
    const once = nextKnown(undefined, blocked);
    expect(concludeProcesses(table(once), []).state).toBe("healthy");
    expect(concludeProcesses(table(nextKnown(once, blocked)), []).state).toBe("degraded");
    const successor = nextKnown(once, { ...blocked, startTicks: 2 });
    expect(concludeProcesses(table(successor), []).state).toBe("healthy");
  });

  it("does not call a process stuck that wakes between its reads", async () => {
    const host = watchedHost();
    const agent = host.start();
    const after = (sleeps: number): Promise<string[]> => {
      host.write({
        "proc/1/stat": text("2/stat").replace(/^2/, "1"),
        "proc/1/status": `voluntary_ctxt_switches:\t${sleeps}\nnonvoluntary_ctxt_switches:\t4`,
      });
      return agent.find("processes");
    };
    expect([await after(10), await after(900), await after(900)].map(({ length }) => length)).toEqual([
      0, 0, 1,
    ]);
  });

  it("is degraded by many zombies and unhealthy when an expected process is missing", () => {
    const zombies = Array.from({ length: 50 }, (_, pid) => known(pid, { letter: "Z", command: null }));
    expect(concludeProcesses(table(...zombies.slice(1)), []).state).toBe("healthy");
    expect(concludeProcesses(table(...zombies), []).state).toBe("degraded");
    expect(concludeProcesses(table(known(1)), ["train.py"])).toMatchObject({
      state: "unhealthy",
      reason: 'No process matches "train.py"',
    });
  });

  it("does not take a zombie for the trainer it was", () => {
    const dead = known(1, { letter: "Z", command: "python train.py" });
    expect(concludeProcesses(table(dead), ["train.py"]).state).toBe("unhealthy");
  });

  it("is unknown, not unhealthy, when a process that was not readable may be the missing one", () => {
    expect(concludeProcesses(table(known(1, { command: null })), ["train.py"]).state).toBe("unknown");
  });

  it("is unknown where those of other users are hidden, and misses none of them", () => {
    expect(concludeProcesses(table(known(7)), ["train.py"], 0, true)).toMatchObject({
      state: "unknown",
      reason: "other users' processes are hidden (hidepid)",
    });
  });

  it("does not call the agent's own question to a hung device a stuck process", async () => {
    const root = mkdtempSync(join(tmpdir(), "ringrift-processes-"));
    onTestFinished(() => rmSync(root, { recursive: true }));
    const stateWith = async (parent: number) => {
      const processes = { 1: "(init) S 0", 50: `(stat) D ${parent}` };
      for (const [pid, text] of Object.entries(processes)) {
        mkdirSync(join(root, pid), { recursive: true });
        writeFileSync(join(root, pid, "stat"), `${pid} ${text} ${"0 ".repeat(17)}${parent} 0\n`);
      }
      const probe = startCheck(processesCheck, {
        procRoot: root,
        processPatterns: [],
        ownPid: 40,
        nowSeconds: () => 0,
      });
      await runProbe(probe, () => 0);
      return (await runProbe(probe, () => 0)).report.state;
    };
    expect([await stateWith(40), await stateWith(41)]).toEqual(["healthy", "degraded"]);
  });

  it("reads new and suspect processes in every run and all others within sixteen", () => {
    const pids = Array.from({ length: 400 }, (_, index) => index + 1);
    const everyone = table(...pids.map((pid) => known(pid, pid === 399 ? { letter: "D" } : {})));
    const read = new Map<number, number>();
    let after = 0;
    for (let run = 0; run < 16; run += 1) {
      const chosen = chooseProcesses([...pids, 1000], everyone, after, ({ pid }) => pid === 300);
      after = chosen.after;
      for (const pid of chosen.chosen) read.set(pid, (read.get(pid) ?? 0) + 1);
    }
    expect([read.get(399), read.get(1000), read.get(300)]).toEqual([16, 16, 16]);
    expect(pids.every((pid) => read.has(pid))).toBe(true);
    expect(read.get(5)).toBeLessThan(3);
  });
});
