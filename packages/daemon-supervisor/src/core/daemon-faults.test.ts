import type { DaemonHealth } from "@ringrift/protocol";
import { daemonStates } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { readDefinitions } from "../definition/definition-reader.ts";
import { daemonFaults } from "./daemon-faults.ts";
import { DaemonRecord } from "./daemon-record.ts";

const now = 1_800_000_000_000;

function trainer(extra: Record<string, unknown> = {}): DaemonRecord {
  const [definition] = readDefinitions({
    daemons: [{ name: "trainer", command: ["train"], ...extra }],
  }).definitions;
  if (definition === undefined) throw new Error("the definition of this test is wrong");
  return new DaemonRecord(definition);
}

/** Crashes `count` times, one second apart; the time of the last crash. */
function crash(daemon: DaemonRecord, count: number): number {
  for (let i = 0; i < count; i += 1) {
    daemon.starting(now + i * 1000, i > 0);
    daemon.exited({ kind: "code", code: 1 }, now + i * 1000, 0.5);
  }
  return now + (count - 1) * 1000;
}

const crashLoop = {
  kind: "daemon_crash_loop",
  subject: "daemon:trainer",
  severity: "warning",
  summary: "Daemon trainer crashed 5 times in 2 minutes",
  action: "Check the daemon's logs: `ringrift logs trainer --node NODE`",
  remedy: [{ type: "task", text: "Check the daemon's logs:", command: "ringrift logs trainer --node NODE" }],
  evidence: "Last exit: exited with code 1",
  alertAfterSeconds: 60,
};

it("A crash loop is a fault, also while the daemon is tried again", () => {
  const daemon = trainer();
  const at = crash(daemon, 5);
  expect(daemonFaults([daemon.health(at)])).toEqual([crashLoop]);
  daemon.starting(at + 900_000, true).nowRuns(7, at + 900_000);
  expect(daemonFaults([daemon.health(at + 900_000)])).toEqual([crashLoop]);
});

it("A crash loop ends as a fault when a run was stable", () => {
  const daemon = trainer();
  const at = crash(daemon, 5);
  daemon.starting(at, true).nowRuns(7, at);
  daemon.stable();
  expect(daemonFaults([daemon.health(at + 60_000)])).toEqual([]);
});

it("Later crashes are counted over an hour", () => {
  const daemon = trainer();
  const at = crash(daemon, 5) + 900_000;
  daemon.starting(at, true);
  daemon.exited({ kind: "signal", signal: "SIGSEGV" }, at, 0.5);
  expect(daemonFaults([daemon.health(at)])).toEqual([
    {
      ...crashLoop,
      summary: "Daemon trainer crashed 6 times in an hour",
      evidence: "Last exit: was killed by SIGSEGV",
    },
  ]);
});

it.each([
  [60, "60 s"],
  [119, "119 s"],
  [150, "150 s"],
  [180, "3 minutes"],
  [3600, "an hour"],
])("A time of %i s reads %s", (windowSeconds, text) => {
  const health = { ...trainer().health(now), state: "degraded" as const };
  const [fault] = daemonFaults([{ ...health, crashLoop: { crashes: 2, windowSeconds } }]);
  expect(fault?.summary).toBe(`Daemon trainer crashed 2 times in ${text}`);
});

it("What the host lacks to check its daemons is one fault for all, until a minute after the last time", () => {
  const daemon = trainer();
  daemon.starting(now, false).nowRuns(7, now);
  daemon.notAsked("EMFILE", "connect EMFILE", now);
  const health = daemon.health(now + 59_000);
  expect(health).toMatchObject({ state: "running", ready: true, errorRate: null });
  const [fault, ...others] = daemonFaults(
    Array.from({ length: 12 }, (_, i) => ({ ...health, name: `d${i}` })),
  );
  expect(others).toEqual([]);
  expect(fault).toMatchObject({
    kind: "check_gave_no_result",
    subject: "check:daemons",
    severity: "warning",
    summary: "12 daemons could not be checked: too many open files (EMFILE)",
    evidence: "Affected in the last minute: d0, d1, d2, d3, d4, d5, d6, d7, d8, d9 and 2 more.",
  });
  expect(daemonFaults([daemon.health(now + 60_000)])).toEqual([]);
});

it("Daemons that the host has no process for are one fault too, critical when one of them is", () => {
  const [daemon, critical] = [trainer(), trainer({ critical: true })];
  const failure = { reason: "could not start train", isFinal: false, shortage: "EAGAIN" } as const;
  for (const one of [daemon, critical]) {
    one.starting(now, false);
    one.notStarted(failure, now, 0.5);
  }
  const healths = [daemon, critical].map((one) => one.health(now));
  expect(healths[0]).toMatchObject({
    state: "restarting",
    reason: "could not start train; retrying in 1 s",
  });
  const summary = "2 daemons failed to start: process limit reached (EAGAIN)";
  expect(daemonFaults(healths)).toMatchObject([
    { kind: "daemon_not_started", subject: "daemons", severity: "critical", summary },
  ]);
  expect(daemonFaults(healths.slice(0, 1))).toMatchObject([{ severity: "warning" }]);
});

it("A single crash that is followed by a restart is no fault", () => {
  const daemon = trainer({ critical: true });
  const at = crash(daemon, 1);
  expect(daemon.health(at).state).toBe("restarting");
  expect(daemonFaults([daemon.health(at)])).toEqual([]);
});

it("A daemon whose program is missing is a fault with the reason", () => {
  const daemon = trainer({ critical: true });
  daemon.starting(now, false);
  daemon.notStarted({ reason: "executable train not found", isFinal: false, shortage: null }, now, 0.5);
  expect(daemonFaults([daemon.health(now)])).toMatchObject([
    {
      kind: "daemon_not_started",
      subject: "daemon:trainer",
      severity: "critical",
      summary: "Daemon trainer failed to start: executable train not found",
      action: "Fix the cause. To retry immediately, run: ringrift daemon start trainer --node NODE",
      evidence: "executable train not found; retrying in 1 s",
    },
  ]);
});

it("A daemon that failed and is not restarted is a fault; one that completed is none", () => {
  const failed = trainer({ critical: true, restart: { mode: "never" } });
  const completed = trainer({ critical: true, restart: { mode: "never" } });
  for (const [daemon, code] of [[failed, 3] as const, [completed, 0] as const]) {
    daemon.starting(now, false);
    daemon.exited({ kind: "code", code }, now, 0.5);
  }
  expect(daemonFaults([failed.health(now), completed.health(now)])).toMatchObject([
    {
      kind: "daemon_failed",
      subject: "daemon:trainer",
      severity: "critical",
      summary: "Daemon trainer failed: exited with code 3",
      action: "Check the daemon's logs: `ringrift logs trainer --node NODE`",
      remedy: [
        { type: "task", text: "Check the daemon's logs:", command: "ringrift logs trainer --node NODE" },
      ],
      evidence: "exited with code 3; not restarted: restart mode is never",
    },
  ]);
});

it("A daemon that cannot be killed is a fault that names its processes", () => {
  const daemon = trainer();
  daemon.stuck([4711, 4712]);
  expect(daemonFaults([daemon.health(now)])).toMatchObject([
    {
      kind: "daemon_stuck",
      subject: "daemon:trainer",
      severity: "warning",
      summary: "Daemon trainer could not be killed: pid 4711, 4712",
      action: "Drain the node, then reboot it.",
      evidence: "could not be killed: pid 4711, 4712",
    },
  ]);
});

it("Four states of a daemon are faults, and the others are none", () => {
  const health = trainer({ critical: true }).health(now);
  const faulty = daemonStates.filter(
    (state) => daemonFaults([{ ...health, state } satisfies DaemonHealth]).length > 0,
  );
  expect(faulty).toEqual(["failed", "degraded", "start_refused", "stuck"]);
});

it("A crash loop without numbers has a text all the same", () => {
  const health: DaemonHealth = { ...trainer().health(now), state: "degraded" };
  expect(daemonFaults([health])).toMatchObject([
    { summary: "Daemon trainer is in a crash loop", evidence: "Last exit: unknown" },
  ]);
});
