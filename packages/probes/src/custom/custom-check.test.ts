import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runProbe, watchedProbe } from "@ringrift/probe-kit";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type CheckDefinition, parseChecksFile } from "./check-definition.ts";
import { checkCustomChecks, createCustomCheck, createCustomChecks } from "./custom-check.ts";
import { createTextfiles } from "./textfiles.ts";

const nowSeconds = () => Date.now() / 1000;

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), "custom-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

function script(path: string, body: string): string {
  writeFileSync(path, `#!/bin/sh\n${body}\n`);
  chmodSync(path, 0o755);
  return path;
}

const check = (command: readonly string[], fields: Partial<CheckDefinition> = {}) =>
  createCustomCheck(
    {
      name: "test",
      command,
      intervalSeconds: 60,
      timeoutSeconds: 10,
      confirmRuns: 1,
      severity: "critical",
      ...fields,
    },
    nowSeconds,
  );
const reportOf = async (probe: ReturnType<typeof check>) => {
  const { report, faults } = await runProbe(probe, nowSeconds);
  return { ...report, faults };
};

describe("a custom check", () => {
  it("runs a program without a shell and reads its answer", async () => {
    const program = script(join(folder(), "check"), 'echo "$1 | n=3"; exit 1');
    expect(await reportOf(check([program, "a; b $HOME"]))).toMatchObject({
      check: "custom.test",
      state: "degraded",
      reason: "test: a; b $HOME",
      faults: [{ kind: "custom:test", subject: "node", severity: "warning" }],
      readings: [{ name: "custom_check_value", labels: { check: "custom.test", label: "n" }, value: 3 }],
    });
  });

  it("is unknown when its program is missing or prints without end", async () => {
    expect(await reportOf(check(["/nowhere/check"]))).toMatchObject({
      state: "unknown",
      reason: "/nowhere/check does not exist",
    });
    const flood = script(join(folder(), "check"), "while :; do echo aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa; done");
    expect((await reportOf(check([flood]))).reason).toContain("output exceeded 65536 bytes");
  });

  it("ends at its time-out with all that it started", async () => {
    const place = folder();
    const program = script(join(place, "check"), `sleep 600 & echo $! > ${place}/pid; wait`);
    const report = await reportOf(check([program], { timeoutSeconds: 1 }));
    expect(report).toMatchObject({ state: "unknown", reason: "timed out after 1 s and was killed" });
    const pid = Number(readFileSync(join(place, "pid"), "utf8"));
    await vi.waitFor(() => expect(isAlive(pid)).toBe(false));
  });

  it.each([
    ["in its group", '"$1" >/dev/null 2>&1 &'],
    ["in a session of its own", 'setsid "$1" >/dev/null 2>&1 &'],
    ["orphaned, with the pipes in hand", '(setsid sh -c \'"$0" & wait\' "$1" &)'],
  ])("ends by itself and takes what it left with it: %s", async (_, background) => {
    const place = folder();
    const left = script(join(place, "left"), `echo $$ > ${place}/pid; exec sleep 600`);
    const wait = `until [ -s ${place}/pid ]; do sleep 0.01; done`;
    const program = script(join(place, "check"), `${background}\n${wait}\necho fine`);
    const report = await reportOf(check([program, left], { timeoutSeconds: 60 }));
    expect(report).toMatchObject({ state: "healthy", reason: "fine" });
    const pid = Number(readFileSync(join(place, "pid"), "utf8"));
    await vi.waitFor(() => expect(isAlive(pid)).toBe(false));
  });

  it("tells of a fault once enough runs in a row have seen it", async () => {
    const place = folder();
    const program = script(join(place, "check"), `exit $(cat ${place}/code)`);
    const watched = watchedProbe(check([program], { confirmRuns: 2 }), { nowSeconds });
    const states: string[] = [];
    for (const code of [0, 2, 0, 2, 2]) {
      writeFileSync(join(place, "code"), String(code));
      states.push((await watched.run()).report.state);
    }
    expect(states).toEqual(["healthy", "healthy", "healthy", "healthy", "unhealthy"]);
  });
});

function isAlive(pid: number): boolean {
  try {
    // A zombie has ended; whoever runs the tests may be slow to collect it.
    return !/^\d+ \(.*\) Z/.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return false;
  }
}

describe("custom checks that are read again", () => {
  const one = (name: string, code: number) => `  - {name: ${name}, command: [sh, -c, "exit ${code}"]}\n`;
  const names = (checks: ReturnType<typeof createCustomChecks>) => checks.probes.map(({ name }) => name);

  it("keep what did not change, and stay as they were when the file is bad", () => {
    const checksFile = join(folder(), "checks.yaml");
    writeFileSync(checksFile, `checks:\n${one("a", 0)}${one("b", 0)}`);
    const checks = createCustomChecks({ checksFile, checksDir: null }, nowSeconds);
    const before = checks.probes;
    writeFileSync(checksFile, `checks:\n${one("a", 0)}${one("b", 1)}${one("c", 0)}`);
    checks.reload();
    expect(names(checks)).toEqual(["custom.a", "custom.b", "custom.c"]);
    expect(checks.probes[0]).toBe(before[0]);
    expect(checks.probes[1]).not.toBe(before[1]);
    const good = checks.probes;
    writeFileSync(checksFile, `checks:\n${one("a", 0)}${one("A", 0)}`);
    expect(() => checks.reload()).toThrow("checks.1.name");
    expect(checks.probes).toEqual(good);
  });

  it("end the run of one that is gone", async () => {
    const place = folder();
    const checksFile = join(place, "checks.yaml");
    const program = script(join(place, "check"), `echo $$ > ${place}/pid; exec sleep 600`);
    writeFileSync(checksFile, `checks:\n  - {name: a, command: [${program}], timeoutSeconds: 60}\n`);
    const checks = createCustomChecks({ checksFile, checksDir: null }, nowSeconds);
    const run = Promise.all(checks.probes.map(reportOf));
    const pid = await vi.waitFor(() => Number(/^\d+\n$/.exec(readFileSync(join(place, "pid"), "utf8"))));
    writeFileSync(checksFile, "checks: []\n");
    checks.reload();
    expect(names(checks)).toEqual([]);
    expect((await run)[0]?.state).toBe("unknown");
    expect(isAlive(pid)).toBe(false);
  });
});

describe("definitions of custom checks", () => {
  it("are read from YAML with their defaults", () => {
    expect(
      parseChecksFile("checks:\n  - name: load\n    command: [check_load, -w, '5']\n", "c.yaml"),
    ).toEqual([
      {
        name: "load",
        command: ["check_load", "-w", "5"],
        intervalSeconds: 60,
        timeoutSeconds: 10,
        confirmRuns: 2,
        severity: "warning",
      },
    ]);
  });

  it("may say that a failed check makes the host unhealthy", async () => {
    const checksFile = join(folder(), "checks.yaml");
    const one = (name: string, more: string) =>
      `  - {name: ${name}, command: [sh, -c, "exit 2"], confirmRuns: 1${more}}\n`;
    writeFileSync(checksFile, `checks:\n${one("backup", "")}${one("scratch", ", severity: critical")}`);
    const checks = createCustomChecks({ checksFile, checksDir: null }, nowSeconds);
    expect((await Promise.all(checks.probes.map(reportOf))).map(({ state }) => state)).toEqual([
      "degraded",
      "unhealthy",
    ]);
    writeFileSync(checksFile, `checks:\n${one("backup", ", severity: fatal")}`);
    expect(() => checks.reload()).toThrow("checks.0.severity");
  });

  it("of another form are refused with the place", () => {
    const message = (text: string) => {
      try {
        parseChecksFile(text, "c.yaml");
      } catch (error) {
        return String(error);
      }
      return "accepted";
    };
    expect(message("checks: [{name: Load, command: [x]}]")).toContain("checks.0.name");
    expect(message("checks: [{name: load, command: 'x y'}]")).toContain("checks.0.command");
    expect(message("checks: [{name: a, command: [x], shell: true}]")).toContain("shell");
    expect(message("checks: [{name: a, command: [x]}, {name: a, command: [y]}]")).toContain(
      "duplicate check name",
    );
    expect(message("checks: [")).toContain("c.yaml");
  });
});

describe("a folder of programs", () => {
  const open = (checksDir: string, checksFile: string | null = null) =>
    createCustomChecks({ checksFile, checksDir }, nowSeconds);
  const reportsOf = async (checks: ReturnType<typeof open>) =>
    new Map(
      (await Promise.all(checks.probes.map(reportOf))).map((report) => [report.check, report] as const),
    );

  it("is a check for each program, and none of them makes the host unhealthy", async () => {
    const place = folder();
    script(join(place, "check-disk.sh"), "exit 2");
    writeFileSync(join(place, "README"), "no program");
    const reports = await reportsOf(open(place));
    expect([...reports.values()]).toMatchObject([{ check: "custom.check-disk", state: "degraded" }]);
  });

  it("runs no old copy in place of a program, nor beside it", async () => {
    const place = folder();
    for (const copy of ["check_disk.bak", "check_disk.sh~", ".check_disk.sh.swp", "check_load.dpkg-old"])
      script(join(place, copy), "exit 0");
    script(join(place, "check_disk.sh"), "exit 2");
    const reports = await reportsOf(open(place));
    expect([...reports.values()]).toMatchObject([{ check: "custom.check_disk", state: "degraded" }]);
    expect(() => checkCustomChecks({ checksFile: null, checksDir: place })).not.toThrow();
  });

  it("does not start a program that others may change, says so, and runs the rest", async () => {
    const place = folder();
    const [bad, ran] = [join(place, "bad.sh"), join(place, "ran")];
    script(bad, `touch ${ran}`);
    chmodSync(bad, 0o775);
    script(join(place, "good.sh"), "exit 0");
    const checks = open(place);
    const before = await reportsOf(checks);
    expect(before.get("custom.good")?.state).toBe("healthy");
    expect(before.get("custom.bad")).toMatchObject({
      state: "unknown",
      reason: `${bad} was skipped: the file is group- or world-writable`,
      faults: [{ action: expect.stringContaining(`chmod go-w ${bad}`) }],
    });
    expect(existsSync(ran)).toBe(false);
    expect(() => checkCustomChecks({ checksFile: null, checksDir: place })).toThrow(bad);
    const [good] = checks.probes;
    chmodSync(bad, 0o755);
    checks.reload();
    expect((await reportsOf(checks)).get("custom.bad")?.state).toBe("healthy");
    expect(checks.probes).toContain(good);
    expect(() => checkCustomChecks({ checksFile: null, checksDir: place })).not.toThrow();
  });

  it("gives a program with an impossible or taken name another one, so that each check has its own", async () => {
    const place = folder();
    for (const file of ["7 Disk!.sh", "disk.py", "disk.sh", "99", "load.sh", `${"x".repeat(60)}.sh`])
      script(join(place, file), "exit 0");
    const checksFile = join(folder(), "checks.yaml");
    writeFileSync(checksFile, 'checks: [{name: load, command: [sh, -c, "exit 0"]}]\n');
    const reports = await reportsOf(open(place, checksFile));
    expect([...reports].map(([name, { state }]) => `${name} ${state}`)).toEqual([
      "custom.load healthy",
      "custom.disk healthy",
      "custom.disk-2 unknown",
      "custom.program unknown",
      "custom.disk-3 unknown",
      "custom.load-2 unknown",
      `custom.${"x".repeat(50)} unknown`,
    ]);
    expect(reports.get("custom.disk-2")?.reason).toContain("7 Disk!.sh was skipped");
    expect(reports.get("custom.disk-3")?.reason).toContain("duplicate check name disk");
  });

  it("that does not exist is a check of its own until it does", async () => {
    const place = join(folder(), "later");
    const checks = open(place);
    const report = (await reportsOf(checks)).get("custom.checks-folder");
    expect(report).toMatchObject({
      state: "unknown",
      faults: [{ action: expect.stringContaining("RINGRIFT_CHECKS_DIR") }],
    });
    expect(report?.reason).toContain(`Failed to read directory ${place}`);
    mkdirSync(place);
    script(join(place, "a"), "exit 0");
    checks.reload();
    expect(checks.probes.map(({ name }) => name)).toEqual(["custom.a"]);
  });

  it("with more programs than anyone writes as checks runs none of them", async () => {
    const place = folder();
    for (let number = 0; number < 51; number += 1) script(join(place, `c${number}`), "exit 0");
    const reports = await reportsOf(open(place));
    expect([...reports.values()]).toMatchObject([{ check: "custom.checks-folder", state: "unknown" }]);
    expect(reports.get("custom.checks-folder")?.reason).toContain("51 executables (limit 50)");
    rmSync(join(place, "c50"));
    expect(open(place).probes).toHaveLength(50);
  });
});

describe("a folder of metric files", () => {
  it("offers the series of fresh and whole files, and tells of the others", async () => {
    const place = folder();
    writeFileSync(join(place, "good.prom"), '# TYPE jobs_total counter\njobs_total{queue="a b"} 3\n');
    writeFileSync(join(place, "half.prom"), "jobs_total{queue=\n");
    writeFileSync(join(place, "old.prom"), "age 1\n");
    utimesSync(join(place, "old.prom"), nowSeconds() - 7200, nowSeconds() - 7200);
    writeFileSync(join(place, "note.txt"), "no metrics");
    writeFileSync(join(place, ".good.prom"), "unfinished{\n");
    const textfiles = createTextfiles(place, nowSeconds);
    const { report } = await runProbe(textfiles.probe, nowSeconds);
    expect(report.state).toBe("degraded");
    expect(report.reason).toMatch(
      /^Metric file half\.prom line 1 .*; Metric file old\.prom is 120 minutes old$/,
    );
    expect(textfiles.families()).toEqual([
      {
        name: "jobs_total",
        type: "counter",
        help: "Metric read from a text file on this host.",
        samples: [{ name: "jobs_total", labels: { queue: "a b" }, value: 3 }],
      },
    ]);
  });

  it.each([1e8, -9000])("ages a file from its last change if its mtime is off by %i s", async (skew) => {
    const place = folder();
    let now = nowSeconds();
    const write = (): void => {
      writeFileSync(join(place, "a.prom"), "a 1\n");
      utimesSync(join(place, "a.prom"), now + skew, now + skew);
    };
    const start = () => createTextfiles(place, () => now).probe;
    const running = start();
    const state = async (probe = running) => (await runProbe(probe, () => now)).report.state;
    write();
    await state();
    now += 60;
    write();
    expect(await state()).toBe("healthy");
    now += 7200;
    expect([await state(), await state(start())]).toEqual(["degraded", "degraded"]);
  });

  it("is unknown when it cannot be read, and then offers nothing", async () => {
    const textfiles = createTextfiles("/nowhere", nowSeconds);
    expect((await runProbe(textfiles.probe, nowSeconds)).report.state).toBe("unknown");
    expect(textfiles.families()).toEqual([]);
  });
});
