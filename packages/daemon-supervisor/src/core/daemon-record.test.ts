import { HealthThresholds } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { readDefinitions } from "../definition/definition-reader.ts";
import { daemonFaults } from "./daemon-faults.ts";
import { DaemonRecord } from "./daemon-record.ts";

function record(extra: Record<string, unknown> = {}, thresholds = HealthThresholds): DaemonRecord {
  const { definitions, problems } = readDefinitions({ daemons: [{ name: "a", command: ["a"], ...extra }] });
  const [definition] = definitions;
  if (definition === undefined) throw new Error(JSON.stringify(problems));
  return new DaemonRecord(definition, null, 0, thresholds);
}

const live = { liveness: { tcp: "x:1" } };
/** Failures count from then on. */
const afterGrace = 60_000;

/** A daemon that is ready, before its first check that counts. */
function running(thresholds = HealthThresholds): DaemonRecord {
  const a = record(live, thresholds);
  a.starting(0, false).nowRuns(7, 0);
  a.run?.probed(true, "answers", 1000);
  return a;
}

const crash = { kind: "code", code: 1 } as const;

describe("a daemon's record", () => {
  it("is not ready before its first health check has passed", () => {
    const a = record(live);
    expect(a.run).toBe(null);
    a.starting(0, false).nowRuns(7, 10);
    expect(a.health(2010)).toMatchObject({ state: "starting", ready: false, pid: 7, uptimeSeconds: 2.01 });
    expect(a.verdict(0).status).toBe("degraded");
    expect(a.run?.nextProbe()?.delayMs).toBe(100);
    expect(a.stableInMs(2010)).toBe(null);
    a.probed(true, "answers", 3000);
    expect(a.health(3000)).toMatchObject({ state: "running", ready: true, reason: "answers" });
    expect(a.run?.nextProbe()?.delayMs).toBe(10_000);
    expect(a.stableInMs(4000)).toBe(59_000);
  });

  it("restarts for three failing checks in a row, not for two and a pass", () => {
    const a = record(live);
    a.starting(0, false).nowRuns(7, 0);
    a.probed(true, "ok", 1);
    const outcomes = [false, false, true, false, false, false];
    const asked = outcomes.map((ok, i) => a.probed(ok, "no response", 60_000 + i));
    const why = "health check failed 3 times in a row: no response";
    expect(asked).toEqual([null, null, null, null, null, why]);
  });

  it("is degraded, and still ready, after one failing check", () => {
    const a = record(live);
    a.starting(0, false).nowRuns(7, 0);
    a.probed(true, "ok", 1);
    a.probed(false, "no response", 60_000);
    expect(a.verdict(0)).toEqual({
      status: "degraded",
      message: "health check failed (1 in a row): no response",
    });
    expect(a.ready).toBe(true);
  });

  it("is not healthy while its check fails, not even within the start-up grace", () => {
    const a = record(live);
    a.starting(0, false).nowRuns(7, 0);
    a.probed(true, "ok", 1);
    a.probed(false, "no response", 2);
    expect(a.verdict(0)).toEqual({
      status: "degraded",
      message: "health check failed during the startup grace period: no response",
    });
    a.probed(true, "ok", 3);
    expect(a.verdict(0).status).toBe("healthy");
  });

  it("does not count failing checks within the start-up grace, neither then nor later", () => {
    const a = record(live);
    a.starting(0, false).nowRuns(7, 0);
    for (let i = 0; i < 50; i += 1) expect(a.probed(false, "no response", 59_999)).toBe(null);
    expect(a.probed(false, "no response", 60_000)).toBe(null);
    expect(a.probed(false, "no response", 60_001)).toBe(null);
    expect(a.probed(false, "no response", 60_002)).toContain("3 times in a row");
  });

  it("has an error rate only from ten checks on", () => {
    const a = running();
    for (let i = 0; i < 9; i += 1) a.probed(i < 5, "x", afterGrace);
    expect(a.health(afterGrace).errorRate).toBe(null);
    a.probed(false, "x", afterGrace);
    expect(a.health(afterGrace).errorRate).toBe(0.5);
    expect(a.health(afterGrace + 400_000).errorRate).toBe(null);
  });

  it("does not count failures in its error rate before it is ready and within the start-up grace", () => {
    const a = record({ ...live, readiness: { tcp: "x:1" } });
    a.starting(0, false).nowRuns(7, 0);
    for (let i = 0; i < 50; i += 1) a.probed(false, "not yet", 1000);
    a.probed(true, "answers", 2000);
    for (let i = 0; i < 50; i += 1) a.probed(false, "not yet", 59_999);
    for (let i = 0; i < 10; i += 1) a.probed(true, "answers", 60_000);
    expect(a.health(60_000).errorRate).toBe(0);
  });

  it.each([
    [0.4, "healthy", "fine; warning: error rate 40% is above 30%", undefined],
    [
      0.6,
      "degraded",
      "fine; error rate 60% is above 50%",
      [
        {
          kind: "daemon_impaired",
          subject: "daemon:a",
          severity: "warning",
          summary: "Daemon a is impaired: error rate 60% is above 50%",
          action: "Check the daemon's logs: `ringrift logs a --node NODE`",
          remedy: [
            { type: "task", text: "Check the daemon's logs:", command: "ringrift logs a --node NODE" },
          ],
          evidence: "fine; error rate 60% is above 50%",
          alertAfterSeconds: 60,
        },
      ],
    ],
  ])("that fails %d of its checks, but never three in a row, is %s", (rate, status, message, faults = []) => {
    const a = running();
    for (let i = 0; i < 20; i += 1) {
      const isFailure = Math.floor((i + 1) * rate) > Math.floor(i * rate);
      expect(a.probed(!isFailure, "no response", afterGrace)).toBe(null);
    }
    // The last of them passed.
    for (const ok of rate === 0.4 ? [false, true, true, false, true] : [false, true, false, false, true])
      a.probed(ok, ok ? "fine" : "no response", afterGrace);
    expect(a.verdict(afterGrace)).toEqual({ status, message });
    expect(daemonFaults([a.health(afterGrace)])).toEqual(faults);
  });

  it("judges its error rate by the thresholds that it is given", () => {
    const a = running({ ...HealthThresholds, ERROR_MINIMUM_SAMPLES: 2, ERROR_RATE_CRITICAL: 0.4 });
    a.probed(false, "no response", afterGrace);
    expect(a.health(afterGrace).errorRate).toBe(null);
    a.probed(true, "fine", afterGrace);
    expect(a.verdict(afterGrace)).toEqual({
      status: "degraded",
      message: "fine; error rate 50% is above 40%",
    });
  });

  it("is degraded without output for more than 30 minutes only where output is expected", () => {
    const talker = record({ expectsOutput: true });
    const quiet = record();
    for (const one of [talker, quiet]) one.starting(0, false).nowRuns(7, 1000);
    talker.run?.wrote("step 1", 5000);
    expect(talker.verdict(5000 + 1_800_000).status).toBe("healthy");
    expect(talker.verdict(5001 + 1_800_000)).toEqual({
      status: "degraded",
      message: "running; no activity for more than 1800 s",
    });
    expect(quiet.verdict(86_400_000).status).toBe("healthy");
  });

  it("stays degraded through the tries of a crash loop until one is stable", () => {
    const a = record();
    for (let i = 0; i < 5; i += 1) {
      a.starting(i, i > 0).nowRuns(7, i);
      a.exited(crash, i, 0.5);
    }
    expect(a.health(5)).toMatchObject({ state: "degraded", restarts: 4, pid: null });
    expect(a.verdict(0).status).toBe("unhealthy");
    a.starting(900_000, true).nowRuns(8, 900_000);
    expect(a.state).toBe("degraded");
    expect(a.verdict(0).status).toBe("degraded");
    a.stable();
    expect(a.state).toBe("running");
    expect(a.verdict(0).status).toBe("healthy");
  });

  it("emits a change of health once, and nothing for a stop on request", () => {
    const a = record();
    expect(a.healthTransition(0)).toBe(null);
    a.starting(0, false).nowRuns(7, 0);
    expect([a.healthTransition(0), a.healthTransition(0)]).toEqual(["COORDINATOR_HEALTHY", null]);
    a.exited(crash, 1, 0.5);
    expect([a.healthTransition(0), a.healthTransition(0)]).toEqual(["COORDINATOR_UNHEALTHY", null]);
    a.stopped("stopped by request", false, 2);
    expect(a.healthTransition(0)).toBe(null);
    expect(a.verdict(0).status).toBe("unhealthy");
  });

  it("never shows a daemon that could not be killed as stopped", () => {
    const a = record();
    a.starting(0, false).nowRuns(7, 0);
    a.stopping("stopping");
    a.stuck([7, 8]);
    expect(a.health(1)).toMatchObject({ state: "stuck", pid: 7, reason: "could not be killed: pid 7, 8" });
    a.wanted();
    expect(a.state).toBe("stuck");
  });

  it("has started from the moment on in which its program runs, until it ends", () => {
    const a = record(live);
    const started = [a.started];
    a.starting(0, false);
    started.push(a.started);
    a.run?.nowRuns(7, 1);
    started.push(a.started);
    a.stopping("stopping");
    started.push(a.started);
    expect(started).toEqual([false, false, true, false]);
  });

  it("says when its run is stable, and when too many restarts hold it back", () => {
    const a = record();
    a.starting(0, false).nowRuns(7, 0);
    expect(a.health(1).reason).toBe("running");
    a.stable();
    expect(a.health(60_000).reason).toBe("running, stable");
    a.exited(crash, 60_001, 0.5);
    a.restartPaused(1_001);
    expect(a.health(60_002).reason).toBe("Global restart limit reached. Next restart in 2 s.");
  });

  it("names at most ten processes that could not be killed, and bounds its texts", () => {
    const a = record();
    a.starting(0, false).nowRuns(1, 0);
    a.stuck(Array.from({ length: 12 }, (_, i) => i + 1));
    expect(a.health(1).reason).toBe("could not be killed: pid 1, 2, 3, 4, 5, 6, 7, 8, 9, 10");
    a.exited({ kind: "failed", reason: "x".repeat(2000) }, 2, 0.5);
    const { lastExit, reason } = a.health(2);
    expect([lastExit?.length, reason.length]).toEqual([1000, 1000]);
    expect(a.memory(2).lastExit?.text).toHaveLength(1000);
  });
});
