import { afterAll, afterEach, describe, expect, it } from "vitest";
import { defineService } from "./definition/definition-reader.ts";
import { pass, useVirtualTime, VirtualDaemons } from "./virtual.test.kit.ts";

useVirtualTime();

let rejections: unknown[] = [];
const onRejection = (error: unknown): void => void rejections.push(error);
process.on("unhandledRejection", onRejection);
afterAll(() => void process.off("unhandledRejection", onRejection));
afterEach(() => {
  expect(rejections).toEqual([]);
  rejections = [];
});

describe("a service inside the process", () => {
  it("that throws in start or rejects is restarted with its reason, and others do not notice", async () => {
    const virtual = new VirtualDaemons();
    const bad = virtual.add("bad");
    const fine = virtual.add("fine");
    let attempts = 0;
    bad.start = async () => {
      attempts += 1;
      throw new Error(`no GPU ${attempts}`);
    };
    await virtual.start();
    await pass(1_500);
    expect(attempts).toBe(2);
    expect(virtual.manager.daemons().find(({ name }) => name === "bad")?.lastExit).toBe("no GPU 2");
    expect(virtual.state("fine")).toBe("running");
    expect(fine.starts).toHaveLength(1);
  });

  it("that fails its own check three times in a row is restarted, outside its grace", async () => {
    const virtual = new VirtualDaemons();
    const sick = virtual.add("sick");
    await virtual.start();
    await pass(70_000);
    sick.well = false;
    await pass(20_000);
    expect(virtual.state("sick")).toBe("running");
    expect(virtual.manager.getDaemonHealth("sick").status).toBe("degraded");
    await pass(11_000);
    expect(sick.starts).toHaveLength(2);
    expect(virtual.manager.daemons()[0]?.lastExit).toBe(
      "health check failed 3 times in a row: reported unhealthy",
    );
  });

  it("whose check throws or never answers fails that check, and nothing else", async () => {
    for (const check of [
      (): boolean => {
        throw new Error("boom");
      },
      (): Promise<boolean> => new Promise(() => undefined),
    ]) {
      const virtual = new VirtualDaemons();
      const daemon = virtual.add("d");
      Object.assign(daemon, { healthCheck: check });
      await virtual.start();
      await pass(30_000);
      expect(virtual.manager.getDaemonHealth("d").status).toBe("degraded");
      expect(virtual.manager.daemons()[0]?.reason).toMatch(/boom|timed out after 5 s/);
      await pass(100_000);
      expect(daemon.starts.length).toBeGreaterThan(1);
      await virtual.manager.stop();
    }
  });

  it("that hangs in stop is stuck, not stopped, and not started again while it hangs", async () => {
    const virtual = new VirtualDaemons();
    const deaf = virtual.add("deaf", { stop: { graceSeconds: 2 } });
    const fine = virtual.add("fine");
    deaf.stopMs = 60_000;
    await virtual.start();
    const restart = virtual.manager.restartDaemon("deaf");
    await pass(2_000);
    await restart;
    expect(virtual.state("deaf")).toBe("stuck");
    expect(virtual.manager.daemons()[0]?.reason).toBe("could not be killed: stop() has not returned");
    expect(virtual.state("fine")).toBe("running");
    await pass(57_000);
    expect(deaf.starts).toHaveLength(1);
    await pass(10_000);
    expect(deaf.starts).toHaveLength(2);
    expect(virtual.state("deaf")).toBe("running");
    expect(fine.starts).toHaveLength(1);
  });

  it("that throws in stop is stopped", async () => {
    const virtual = new VirtualDaemons();
    const rude = virtual.add("rude");
    rude.stop = async () => {
      throw new Error("no");
    };
    await virtual.start();
    await virtual.manager.stopDaemon("rude");
    expect(virtual.state("rude")).toBe("stopped");
  });

  it("that is defined wrongly is refused with key and reason", () => {
    const service = { start: () => undefined, stop: () => undefined };
    expect(() => defineService({ name: "a", critcal: true }, service)).toThrow(
      "critcal: unknown key; did you mean critical?",
    );
    expect(() => defineService({ name: "a", command: ["x"] }, service)).toThrow("command: unknown key");
    expect(() => defineService({ name: "a b" }, service)).toThrow("name: must start with");
  });
});

describe("a job", () => {
  const hourly = { schedule: { cron: "0 * * * *", timeZone: "UTC" } };

  it("runs at its times, is healthy while it waits, and is no gate of readiness", async () => {
    const virtual = new VirtualDaemons();
    const job = virtual.add("job", { ...hourly, critical: true, restart: { success: [0] } });
    await virtual.start();
    expect(virtual.manager.daemons()[0]).toMatchObject({
      state: "initializing",
      reason: "next run at 2026-01-01T01:00:00Z",
    });
    expect([virtual.manager.livenessProbe(), virtual.manager.readinessProbe()]).toEqual([true, true]);
    expect(virtual.manager.unready()).toEqual([]);
    await pass(3_599_000);
    expect(job.starts).toEqual([]);
    await pass(1_500);
    expect(job.starts).toHaveLength(1);
    job.crash();
    await pass(1_000);
    expect(virtual.manager.daemons()[0]).toMatchObject({
      state: "failed",
      reason: "crashed; next run at 2026-01-01T02:00:00Z",
    });
    await pass(3_600_000);
    expect(job.starts).toHaveLength(2);
  });

  it("never runs twice at once: what falls into a run is skipped and counted", async () => {
    const virtual = new VirtualDaemons();
    const job = virtual.add("job", hourly);
    await virtual.start();
    await pass(3 * 3_600_000 + 60_000);
    expect(job.starts).toHaveLength(1);
    job.crash();
    await pass(10);
    expect(virtual.manager.daemons()[0]?.reason).toContain("(2 skipped during the previous run)");
  });

  it("runs at its time by the wall clock, though that was set meanwhile", async () => {
    const virtual = new VirtualDaemons();
    const job = virtual.add("job", hourly);
    let shift = 0;
    await virtual.start({ wallMs: () => Date.now() + shift });
    await pass(600_000);
    shift = 49 * 60_000;
    await pass(120_000);
    expect(job.starts).toHaveLength(1);
  });

  it("has its times reckoned anew when the clock was ahead and is set right, and misses none after that", async () => {
    const virtual = new VirtualDaemons();
    const job = virtual.add("job", hourly);
    let shift = 2 * 3_600_000;
    await virtual.start({ wallMs: () => Date.now() + shift });
    // 03:00 by a clock that is two hours ahead.
    await pass(3_600_000 + 1_000);
    expect(job.starts).toHaveLength(1);
    job.crash();
    await pass(10);
    expect(virtual.manager.daemons()[0]?.reason).toContain("next run at 2026-01-01T04:00:00Z");
    shift = 0;
    await pass(60_000);
    expect(virtual.manager.daemons()[0]?.reason).toContain("next run at 2026-01-01T02:00:00Z");
    for (const runs of [2, 3, 4]) {
      await pass(3_600_000);
      expect(job.starts).toHaveLength(runs);
      job.crash();
    }
  });

  it("runs once for a time, though the clock is set back a little or another supervisor begins", async () => {
    const first = new VirtualDaemons();
    const job = first.add("job", hourly);
    let shift = 0;
    const wallMs = (): number => Date.now() + shift;
    await first.start({ wallMs });
    await pass(3_600_000);
    expect(job.starts).toHaveLength(1);
    shift = -30_000;
    job.crash();
    await pass(10);
    const next = "next run at 2026-01-01T02:00:00Z";
    expect(first.manager.daemons()[0]?.reason).toContain(next);
    const memories = first.manager.memories();
    await first.manager.stop();
    const second = new VirtualDaemons();
    second.add("job", hourly);
    await second.start({ wallMs, memories });
    expect(second.manager.daemons()[0]?.reason).toContain(next);
  });

  it("runs once after a clock that jumped over many of its times", async () => {
    const virtual = new VirtualDaemons();
    const job = virtual.add("job", hourly);
    let shift = 0;
    await virtual.start({ wallMs: () => Date.now() + shift });
    shift = 365 * 86_400_000;
    await pass(120_000);
    expect(job.starts).toHaveLength(1);
    job.crash();
    await pass(120_000);
    expect(job.starts).toHaveLength(1);
  });

  it("runs at once when it is started by name, and keeps its times", async () => {
    const virtual = new VirtualDaemons();
    const job = virtual.add("job", hourly);
    await virtual.start();
    await virtual.manager.startDaemon("job");
    await pass(1_000);
    expect(job.starts).toHaveLength(1);
    job.crash();
    await pass(3_600_000);
    expect(job.starts).toHaveLength(2);
  });
});

describe("a reload", () => {
  it("keeps what is unchanged, restarts what changed once, stops what is gone; an invalid one changes nothing", async () => {
    const virtual = new VirtualDaemons();
    const same = virtual.add("same");
    const changed = virtual.add("changed");
    const gone = virtual.add("gone");
    await virtual.start();
    const next = virtual.definitions
      .filter(({ name }) => name !== "gone")
      .map((one) => (one.name === "changed" ? { ...one, critical: true } : one));
    await virtual.manager.reload(next);
    await pass(1_000);
    expect([same.starts.length, changed.starts.length, gone.starts.length]).toEqual([1, 2, 1]);
    expect(virtual.trace.filter((line) => line.startsWith("stop")).toSorted()).toEqual([
      "stop changed",
      "stop gone",
    ]);
    await expect(virtual.manager.reload([...next, ...next])).rejects.toMatchObject({
      code: "DAEMONS_INVALID",
    });
    await pass(1_000);
    expect([same.starts.length, changed.starts.length]).toEqual([1, 2]);
  });
});
