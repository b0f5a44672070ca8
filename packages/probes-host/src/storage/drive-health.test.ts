import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runProbe } from "@ringrift/probe-kit";
import { startCheck } from "@ringrift/probe-kit/test-kit";
import * as fc from "fast-check";
import { describe, expect, it, onTestFinished } from "vitest";
import { driveFault, parseDriveHealth } from "./drive-health.ts";
import { driveHealthCheck } from "./drive-health-probe.ts";
import { saveDriveSnapshot, snapshotPath } from "./drive-snapshot.ts";

/** What smartctl 7 prints of an NVMe drive. */
const nvme = (
  log: Readonly<Record<string, number>> = {},
  passed = (log.critical_warning ?? 0) === 0,
): string =>
  JSON.stringify({
    smartctl: { version: [7, 4], exit_status: passed ? 0 : 8 },
    device: { name: "/dev/nvme0", type: "nvme", protocol: "NVMe" },
    serial_number: "S64A0001",
    smart_status: { passed, nvme: { value: log.critical_warning ?? 0 } },
    nvme_smart_health_information_log: {
      critical_warning: 0,
      temperature: 38,
      available_spare: 100,
      available_spare_threshold: 10,
      percentage_used: 4,
      media_errors: 0,
      num_err_log_entries: 1207,
      ...log,
    },
  });
const ata = (passed: boolean, unreadable = 0): string =>
  JSON.stringify({
    smartctl: { exit_status: passed ? 0 : 24 },
    device: { protocol: "ATA" },
    serial_number: "ZA1",
    smart_status: { passed },
    ata_smart_attributes: {
      table: [
        { id: 194, name: "Temperature_Celsius", value: 64, raw: { value: 150_324_510_756 } },
        { id: 198, name: "Offline_Uncorrectable", value: 100, thresh: 0, raw: { value: unreadable } },
      ],
    },
  });
const judge = (text: string): string | null => {
  const health = parseDriveHealth(text);
  const fault = health === null ? null : driveFault("nvme0", health, 0);
  return fault === null ? null : `${fault.severity} ${fault.subject} ${fault.summary}`;
};

describe("a drive", () => {
  it.each([
    ["that says nothing wrong", nvme()],
    ["that is hot for a while", nvme({ critical_warning: 2 })],
    ["that wants nearly all of its spare blocks, as Apple's", nvme({ available_spare_threshold: 99 })],
    [
      "that sleeps",
      '{"smartctl":{"exit_status":2,"messages":[{"string":"Device is in STANDBY mode, exit(2)"}]}}',
    ],
    ["behind a RAID controller", '{"smartctl":{"exit_status":4},"device":{"protocol":"SCSI"}}'],
    ["of which nothing is readable", "smartctl: command failed"],
    ["with spinning disks", ata(true, 3)],
  ])("is left alone: one %s", (_, text) => {
    expect(judge(text)).toBeNull();
  });

  it.each([
    ["critical drive:S64A0001 Drive nvme0 has become read-only", nvme({ critical_warning: 12 })],
    ["warning drive:S64A0001 Drive nvme0 failed its SMART health check", nvme({ critical_warning: 4 })],
    ["warning drive:ZA1 Drive nvme0 failed its SMART health check", ata(false)],
    ["warning drive:S64A0001 Drive nvme0 is low on spare blocks: 7%", nvme({ available_spare: 7 })],
    [
      // Samsung's set the warning for that alone, while all spare blocks are left.
      "warning drive:S64A0001 Drive nvme0 is worn out: 104% of rated write endurance used",
      nvme({ critical_warning: 4, percentage_used: 104 }),
    ],
    [
      "warning drive:nvme0 Drive nvme0 is low on spare blocks: 5%",
      '{"critical_warning":1,"avail_spare":5,"spare_thresh":10,"percent_used":40,"media_errors":"0"}',
    ],
  ])("has a fault: %s", (fault, text) => {
    expect(judge(text)).toBe(fault);
  });
});

describe("the check of drives", () => {
  function host(drives: readonly string[], hostRoot = "/") {
    const root = mkdtempSync(join(tmpdir(), "drives-"));
    onTestFinished(() => rmSync(root, { recursive: true }));
    for (const name of drives) mkdirSync(join(root, "class/block", name), { recursive: true });
    const smartctl = join(root, "smartctl");
    writeFileSync(smartctl, `#!/bin/sh\necho "$@" >> ${root}/asked\ncat ${root}/answer\n`, { mode: 0o755 });
    const say = (text: string): void => writeFileSync(join(root, "answer"), text);
    const state = { now: 1000 };
    const optionsWith = (program: string) => ({
      hostRoot,
      sysRoot: root,
      runRoot: root,
      etcRoot: root,
      nowSeconds: () => state.now,
      monotonicSeconds: () => state.now,
      programs: { smartctl: program, nvme: "/nowhere/nvme" },
    });
    const create = (isRoot = true, program = smartctl) =>
      startCheck(driveHealthCheck, { ...optionsWith(program), isRoot });
    const save = (program = smartctl) => saveDriveSnapshot(optionsWith(program));
    const probe = create();
    const run = async (one = probe) => (await runProbe(one, () => state.now)).report;
    const asked = (): string[] => readFileSync(join(root, "asked"), "utf8").trim().split("\n");
    return { create, say, state, run, asked, save, root };
  }

  /** An agent without root, beside the timer. */
  function installed(drives = ["nvme0n1"]) {
    const made = host(drives);
    const units = join(made.root, "systemd/system");
    mkdirSync(join(units, "multi-user.target.wants"), { recursive: true });
    for (const name of ["multi-user.target.wants/ringrift-agent.service", "ringrift-drive-health.timer"])
      writeFileSync(join(units, name), "");
    const probe = made.create(false);
    made.say(nvme());
    return { ...made, probe, path: snapshotPath(made.root), run: () => made.run(probe) };
  }

  it("reads each new snapshot at once without root, and counts new errors once", async () => {
    const { say, save, state, run, probe, asked } = installed();
    await save();
    expect(probe.isOutdated?.()).toBe(true);
    expect((await run()).state).toBe("healthy");
    expect(probe.isOutdated?.()).toBe(false);
    say(nvme({ media_errors: 3 }));
    state.now += 3600;
    await save();
    await run();
    expect((await run()).reason).toBe("Drive nvme0 had 3 media errors in the last 24 hours");
    expect(asked()).toHaveLength(2);
  });

  it.each([
    ["nvme0n1", "unknown"],
    ["vda", "not_applicable"],
  ])("waits 5 minutes for the first snapshot of %s, then is %s", async (drive, expected) => {
    const { state, run } = installed([drive]);
    expect((await run()).state).toBe("not_applicable");
    state.now += 300;
    expect((await run()).state).toBe(expected);
  });

  it.each([9001, -1])("is unknown when the snapshot is %d s old", async (age) => {
    const { save, state, run } = installed();
    await save();
    await run();
    state.now += age;
    expect(await run()).toMatchObject({ state: "unknown", details: { unmonitored: ["nvme0"] } });
  });

  it("is unknown for any truncated or foreign snapshot", async () => {
    const { save, run, path } = installed();
    await save();
    await run();
    const whole = readFileSync(path, "utf8");
    const texts = fc.oneof(
      fc.json(),
      fc.nat(whole.length - 1).map((end) => whole.slice(0, end)),
    );
    for (const text of await fc.sample(texts, { seed: 1, numRuns: 60 })) {
      writeFileSync(path, text);
      expect((await run()).state, text).toBe("unknown");
    }
  });

  it("keeps a fault when the snapshot disappears", async () => {
    const { say, save, run, path } = installed();
    say(nvme({ critical_warning: 4 }));
    await save();
    await run();
    rmSync(path);
    expect((await run()).reason).toMatch(/failed its SMART health check.*is missing/);
  });

  it("says that the timer found no smartctl", async () => {
    const { save, run } = installed(["sda"]);
    await save("/nowhere/smartctl");
    expect(await run()).toMatchObject({
      reason: expect.stringContaining("not installed"),
      details: { unmonitored: ["sda"] },
    });
  });

  it.each([
    ["Segmentation fault", "not_applicable", "unknown"],
    ['{"smartctl":{"messages":[{"string":"Device is in STANDBY mode, exit(2)"}]}}', "healthy", "healthy"],
  ])("judges a healthy drive that then gives %s as %s, then %s", async (output, ...expected) => {
    const { say, state, run } = host(["sda"]);
    say(ata(true));
    await run();
    say(output);
    for (const each of expected) {
      state.now += 3600;
      expect((await run()).state).toBe(each);
    }
  });

  it("asks each drive once an hour, one at a time, and wakes none", async () => {
    const { say, state, run, asked } = host(["sda", "sda1", "nvme0n1", "nvme0n1p1", "vda", "dm-0"]);
    say(nvme());
    expect(await run()).toMatchObject({ state: "healthy", reason: "2 drives healthy" });
    expect(asked().map((line) => line.split(" ").at(-1))).toEqual(["/dev/nvme0", "/dev/sda"]);
    expect(asked()[0]).toContain("-n standby");
    state.now += 3599;
    await run();
    expect(asked()).toHaveLength(2);
    state.now += 1;
    await run();
    expect(asked()).toHaveLength(3);
  });

  it("gives smartctl the type of each drive in a container, since it cannot tell it from the path", async () => {
    const { say, run, asked } = host(["sda", "nvme0n1"], "/host");
    say(nvme());
    await run();
    expect(asked().map((line) => line.split(" -A ")[1])).toEqual([
      "-d nvme /host/dev/nvme0",
      "-d sat,auto /host/dev/sda",
    ]);
  });

  it("tells for a day that data was lost, but not what was lost before it looked", async () => {
    const { say, state, run } = host(["nvme0n1"]);
    say(nvme({ media_errors: 40 }));
    expect((await run()).state).toBe("healthy");
    say(nvme({ media_errors: 43 }));
    state.now += 3600;
    expect((await run()).reason).toBe("Drive nvme0 had 3 media errors in the last 24 hours");
    state.now += 86_400;
    expect((await run()).state).toBe("healthy");
  });

  it("asks a SAS drive for its errors, and does not count those of one that replaces it as new", async () => {
    const { say, state, run, asked } = host(["sda"]);
    say(JSON.stringify({ ...JSON.parse(nvme()), serial_number: "A" }));
    await run();
    expect(asked()[0]).toContain("-l error");
    say(JSON.stringify({ ...JSON.parse(nvme({ media_errors: 3 })), serial_number: "B" }));
    state.now += 3600;
    expect((await run()).state).toBe("healthy");
  });

  it("does not apply without the program, without root, and where no drive tells anything", async () => {
    const { create, say, run } = host(["sda"]);
    say("{}");
    for (const probe of [create(), create(false), create(true, "/nowhere/smartctl")])
      expect((await run(probe)).state).toBe("not_applicable");
  });

  it.each([
    ["nvme0n1", "smartctl and nvme are not installed; install smartmontools to check the drives"],
    ["sda", "smartctl is not installed; install smartmontools to check the drives"],
    ["vda", "no drives report SMART data (typical in a virtual machine)"],
  ])("names the program that is missing for %s", async (drive, reason) => {
    const { create, run } = host([drive]);
    expect((await run(create(true, "/nowhere/smartctl"))).reason).toBe(reason);
  });
});
