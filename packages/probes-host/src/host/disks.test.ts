import { mkdirSync, mkdtempSync, readFileSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runProbe } from "@ringrift/probe-kit";
import { startCheck } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { Space } from "./checked-mount.ts";
import { disksCheck, mountAsker } from "./disks.ts";
import { type Mount, parseMounts } from "./mounts.ts";

const mountinfo = readFileSync(
  fileURLToPath(new URL("../../../probes/fixtures/proc/self/mountinfo", import.meta.url)),
  "utf8",
);
const gib = 1024 ** 3;
const start = 1_800_000_000;

describe("the filesystems of a host", () => {
  it("are one for each block device, and nothing else", () => {
    expect(parseMounts(mountinfo).map(({ mountPoint }) => mountPoint)).toEqual([
      "/",
      "/archive",
      "/boot/efi",
      "/data/training sets",
      "/scratch",
    ]);
  });

  it("are one also where two mounts call their device by different names", () => {
    const line = (path: string, source: string) => `1 1 8:3 / ${path} rw - ext4 ${source} rw`;
    const mounts = parseMounts([line("/", "/dev/root"), line("/var/data", "/dev/sda3")].join("\n"));
    expect(mounts.map(({ mountPoint }) => mountPoint)).toEqual(["/"]);
  });

  it("are read-only because of the kernel or because they were mounted so", () => {
    const mounts = new Map(parseMounts(mountinfo).map((found) => [found.mountPoint, found]));
    expect(mounts.get("/scratch")).toMatchObject({ readOnly: true, kernelReadOnly: true });
    expect(mounts.get("/archive")).toMatchObject({ readOnly: true, kernelReadOnly: false });
  });

  const flagsOf = (...mounts: readonly (readonly [options: string, own: string])[]) => {
    const lines = mounts.map(
      ([options, own], id) =>
        `${id} 1 8:3 / /${"a".repeat(id + 1)} ${options},relatime - ext4 /dev/sda3 ${own}`,
    );
    const [mount] = parseMounts(lines.join("\n"));
    return [mount?.readOnly, mount?.kernelReadOnly];
  };

  it("are not read-only where only this view of them is, as in a container", () => {
    expect(flagsOf(["ro", "rw,errors=remount-ro"])).toEqual([false, false]);
    expect(flagsOf(["ro", "rw"], ["rw", "rw"])).toEqual([false, false]);
  });

  it("are read-only after an error also where the mount stays writable, as with ext4 since Linux 6.12", () => {
    expect(flagsOf(["rw", "rw,errors=remount-ro,emergency_ro"])).toEqual([true, true]);
    expect(flagsOf(["rw", "rw,shutdown"])).toEqual([true, true]);
    expect(flagsOf(["ro", "rw,emergency_ro"])).toEqual([true, true]);
  });

  it("are read-only after an error where one of several mounts shows it", () => {
    expect(flagsOf(["ro", "ro"], ["rw", "ro"])).toEqual([true, true]);
  });
});

describe("the free space of a mount", () => {
  const mount: Mount = {
    mountPoint: "/data",
    device: "/dev/nvme1n1",
    fileSystem: "xfs",
    readOnly: false,
    kernelReadOnly: false,
  };
  const space: Space = { totalBytes: 2, availableBytes: 1, inodes: null };

  /** Asks mounts one after the other; those called /hung… answer only when told. */
  function asker(freeThread = () => Promise.resolve(true)) {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const asked: string[] = [];
    const answers = new Map<string, (space: Space) => void>();
    let clock = start;
    const ask = mountAsker(
      (mountPoint) => {
        asked.push(mountPoint);
        if (mountPoint === "/broken") return Promise.reject(new Error("EACCES"));
        if (mountPoint === "/shut-down")
          return Promise.reject(Object.assign(new Error("i/o"), { code: "EIO" }));
        return mountPoint.startsWith("/hung")
          ? new Promise((resolve) => answers.set(mountPoint, resolve))
          : Promise.resolve(space);
      },
      () => clock,
      freeThread,
    );
    const at = async (mountPoint: string) => {
      const answer = ask({ ...mount, mountPoint });
      clock += 2;
      await vi.advanceTimersByTimeAsync(2000);
      return (await answer).answer;
    };
    const wait = (seconds: number): void => {
      clock += seconds;
    };
    return { at, asked, answers, wait };
  }

  it("is read, or the reason says why it is not", async () => {
    const { at } = asker();
    expect(await at("/fine")).toEqual({ kind: "space", space });
    expect(await at("/broken")).toEqual({ kind: "failed", reason: "EACCES" });
    expect(await at("/broken")).toEqual({ kind: "failed", reason: "EACCES" });
    expect(await at("/shut-down")).toEqual({ kind: "broken" });
  });

  it("is not asked for again while the last call hangs, which says since when", async () => {
    const { at, asked, answers, wait } = asker();
    expect(await at("/hung")).toEqual({ kind: "hung", afterSeconds: 2, isFirstLook: true });
    wait(26);
    expect(await at("/hung")).toEqual({ kind: "hung", afterSeconds: 30, isFirstLook: false });
    expect(await at("/fine")).toEqual({ kind: "space", space });
    expect(asked).toEqual(["/hung", "/fine"]);
    answers.get("/hung")?.(space);
    await vi.advanceTimersByTimeAsync(0);
    await at("/hung");
    expect(asked).toEqual(["/hung", "/fine", "/hung"]);
  });

  it("is taken from the call that hung before, where that ends during the next look", async () => {
    const { at, asked, answers, wait } = asker();
    await at("/hung");
    wait(60);
    setTimeout(() => answers.get("/hung")?.(space), 1000);
    expect(await at("/hung")).toEqual({ kind: "space", space });
    expect(asked).toEqual(["/hung"]);
  });

  it("is not known where other calls hold all threads of the agent", async () => {
    const { at } = asker(() => new Promise(() => {}));
    await at("/hung");
    const answer = at("/hung");
    await vi.advanceTimersByTimeAsync(2000);
    expect(await answer).toEqual({ kind: "failed", reason: "the agent is overloaded" });
  });

  it("hangs for no negative time where the clock was set back", async () => {
    const { at, wait } = asker();
    await at("/hung");
    wait(-60);
    expect(await at("/hung")).toMatchObject({ kind: "hung", afterSeconds: 0 });
  });

  it("is not asked for while two others hang, so that threads stay free", async () => {
    const { at, asked, answers } = asker();
    await at("/hung1");
    await at("/hung2");
    expect(await at("/fine")).toEqual({ kind: "notAsked" });
    answers.get("/hung1")?.(space);
    await vi.advanceTimersByTimeAsync(0);
    expect((await at("/fine")).kind).toBe("space");
    expect(asked).toEqual(["/hung1", "/hung2", "/fine"]);
  });
});

describe("the check of disks", () => {
  const line = (id: number, path: string, device: string, options = "rw") =>
    `${id} 1 8:${id} / ${path} ${options} - ext4 /dev/${device} ${options}\n`;

  /** A host whose free space and clock a test can move. */
  function host(mounts: string) {
    const procRoot = mkdtempSync(join(tmpdir(), "disks-"));
    onTestFinished(() => rmSync(procRoot, { recursive: true }));
    mkdirSync(join(procRoot, "self"));
    const mountAll = (text: string): void => writeFileSync(join(procRoot, "self/mountinfo"), text);
    mountAll(mounts);
    const state = { now: start, free: 100 * gib, broken: false, hung: "" };
    const readSpace = async (path: string): Promise<Space> => {
      if (path === state.hung) return new Promise(() => {});
      if (state.broken) throw new Error("EIO");
      return { totalBytes: 200 * gib, availableBytes: state.free, inodes: null };
    };
    const probe = startCheck(disksCheck, { procRoot, hostRoot: "/", nowSeconds: () => state.now, readSpace });
    return { procRoot, state, mountAll, run: () => runProbe(probe, () => state.now) };
  }

  it("reads every mount, also those that came later", async () => {
    const { run, mountAll } = host(line(1, "/", "sda1"));
    expect((await run()).report).toMatchObject({
      state: "healthy",
      reason: "1 file system has enough free space",
    });
    mountAll(line(1, "/", "sda1") + line(2, "/data", "sdb1"));
    expect((await run()).report).toMatchObject({
      reason: "2 file systems have enough free space",
      details: { skipped: 0 },
    });
  });

  it("looks again after 15 s while a disk does not answer, and tells a fault only after 30 s", async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { state, run } = host(line(1, "/", "sda1") + line(2, "/data", "sdb1"));
    state.hung = "/data";
    const look = async () => {
      const outcome = run();
      await vi.advanceTimersByTimeAsync(2000);
      state.now += 2;
      const { report, faults, lookAgainSeconds } = await outcome;
      state.now += lookAgainSeconds ?? 60;
      return [report.state, faults.map(({ kind, severity }) => `${kind} ${severity}`), lookAgainSeconds];
    };
    const unknown = ["unknown", ["check_gave_no_result info"], 15];
    expect(await look()).toEqual(unknown);
    expect(await look()).toEqual(unknown);
    expect(await look()).toEqual(["unhealthy", ["disk_hung critical"], undefined]);
  });

  it("reads at most 200 mounts and counts the others", async () => {
    const mounts = Array.from({ length: 203 }, (_, id) => line(id, `/data${id}`, `sd${id}`)).join("");
    const { report } = await host(mounts).run();
    expect(report).toMatchObject({
      reason: "200 file systems have enough free space",
      details: { skipped: 3 },
    });
  });

  it("reads no further mount after its time-out", async () => {
    const procRoot = mkdtempSync(join(tmpdir(), "disks-"));
    onTestFinished(() => rmSync(procRoot, { recursive: true }));
    mkdirSync(join(procRoot, "self"));
    writeFileSync(join(procRoot, "self/mountinfo"), line(1, "/", "sda1") + line(2, "/data", "sdb1"));
    const timeOut = new AbortController();
    const asked: string[] = [];
    const readSpace = async (mountPoint: string): Promise<Space> => {
      asked.push(mountPoint);
      timeOut.abort(new Error("time-out"));
      return { totalBytes: 2, availableBytes: 1, inodes: null };
    };
    await expect(
      startCheck(disksCheck, { procRoot, hostRoot: "/", nowSeconds: () => start, readSpace }).run(
        timeOut.signal,
      ),
    ).rejects.toThrow("time-out");
    expect(asked).toEqual(["/"]);
  });

  it("sees that a disk is full through a read-only view of it", async () => {
    const { state, run } = host("1 1 8:1 / / ro,relatime - ext4 /dev/sda1 rw\n");
    state.free = 0;
    const { faults, report } = await run();
    expect(faults).toMatchObject([{ kind: "disk_full", severity: "critical" }]);
    expect(report.readings.find(({ name }) => name === "filesystem_read_only")?.value).toBe(0);
  });

  it("sees in the mounts of the first process that the kernel made a disk read-only", async () => {
    const readOnly = (options: string) => `1 1 8:1 / / ${options},relatime - ext4 /dev/sda1 ro\n`;
    const { procRoot, run } = host(readOnly("ro"));
    expect((await run()).report.state).toBe("healthy");
    mkdirSync(join(procRoot, "1"));
    writeFileSync(join(procRoot, "1/mountinfo"), readOnly("rw"));
    expect((await run()).faults).toMatchObject([{ kind: "filesystem_read_only" }]);
  });

  it("warns of a disk that fills up within four hours, by the rate of the last hour", async () => {
    const { state, run } = host(line(1, "/", "sda1") + line(2, "/old", "sdb1", "ro"));
    for (let minute = 0; minute < 15; minute += 1) {
      expect((await run()).faults).toEqual([]);
      state.now += 60;
      state.free -= 0.5 * gib;
      // One failed read is no reason to forget the rate.
      state.broken = minute === 10;
      if (state.broken) await run();
      state.broken = false;
    }
    const { faults, report } = await run();
    expect(faults).toMatchObject([
      {
        kind: "disk_filling",
        summary: "/ will be full in about 3.1 h: 92.5 GiB of 200.0 GiB free (46%)",
      },
    ]);
    const forecasts = report.readings.filter(({ name }) => name === "filesystem_full_in_seconds");
    expect(forecasts.map(({ labels, value }) => [labels.mount, value && Math.round(value)])).toEqual([
      ["/", 11_100],
      ["/old", null],
    ]);
  });

  it("knows a filesystem without a number of inodes", async () => {
    const procRoot = mkdtempSync(join(tmpdir(), "disks-"));
    onTestFinished(() => rmSync(procRoot, { recursive: true }));
    mkdirSync(join(procRoot, "self"));
    // procfs has neither blocks nor inodes.
    writeFileSync(join(procRoot, "self/mountinfo"), line(1, "/proc", "sda1"));
    const probe = startCheck(disksCheck, { procRoot, hostRoot: "/", nowSeconds: () => start });
    const { report } = await runProbe(probe, () => start);
    expect(report).toMatchObject({ state: "unknown", reason: "/proc reports no size" });
    expect(report.readings.find(({ name }) => name === "filesystem_inodes")).toMatchObject({
      value: null,
      absence: "not_applicable",
    });
  });

  it("reads the space of a real filesystem", async () => {
    const procRoot = mkdtempSync(join(tmpdir(), "disks-"));
    onTestFinished(() => rmSync(procRoot, { recursive: true }));
    mkdirSync(join(procRoot, "self"));
    writeFileSync(join(procRoot, "self/mountinfo"), line(1, procRoot, "sda1"));
    const probe = startCheck(disksCheck, { procRoot, hostRoot: "/", nowSeconds: () => start });
    const { report } = await runProbe(probe, () => start);
    const { blocks, bavail, bsize, files } = statfsSync(procRoot);
    const value = (name: string) => report.readings.find((reading) => reading.name === name)?.value;
    expect(value("filesystem_size_bytes")).toBe(blocks * bsize);
    // Others may write meanwhile.
    expect(value("filesystem_available_bytes")).toBeGreaterThan(bavail * bsize * 0.9);
    expect(value("filesystem_available_bytes")).toBeLessThanOrEqual(blocks * bsize);
    // Some filesystems, such as btrfs, have no fixed number of inodes.
    expect(value("filesystem_inodes")).toBe(files === 0 ? null : files);
  });
});
