import { concluded } from "@ringrift/probe-kit/test-kit";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { judgePlugin, parsePerfdata, splitOutput } from "./plugin-output.ts";

const concludePlugin = concluded(judgePlugin);

const exited = (code: number, stdout: string, stderr = "") =>
  concludePlugin("load", { kind: "exited", code, stdout, stderr }, "critical");

describe("a plugin's answer", () => {
  it("is judged by the exit code, with the first line as the reason", () => {
    expect([0, 1, 2, 3].map((code) => exited(code, "LOAD OK - 0.5\n").state)).toEqual([
      "healthy",
      "degraded",
      "unhealthy",
      "unknown",
    ]);
    expect(exited(0, "LOAD OK - 0.5 | load1=0.5\n").reason).toBe("LOAD OK - 0.5");
    expect(exited(3, "no data").reason).toBe("no data");
    expect(exited(0, "OK\nmore text\n").details).toEqual({ exitCode: 0, output: "more text" });
  });

  it("makes the host degraded at worst, with its own words, when the check is a warning", () => {
    const warned = (code: number) =>
      concludePlugin("backup", { kind: "exited", code, stdout: "26 h old", stderr: "" }, "warning");
    expect([0, 1, 2, 3].map((code) => warned(code).state)).toEqual([
      "healthy",
      "degraded",
      "degraded",
      "unknown",
    ]);
    expect(warned(2)).toMatchObject({ reason: "backup: 26 h old", details: { exitCode: 2 } });
  });

  it("is unknown for any other exit code, and never healthy without one", () => {
    expect(exited(127, "", "sh: not found\n")).toMatchObject({
      state: "unknown",
      reason: "unexpected exit code 127 (expected 0 to 3): sh: not found",
    });
    const noAnswer = { kind: "no_answer", reason: "timed out after 10 s" } as const;
    expect(concludePlugin("x", noAnswer, "critical").state).toBe("unknown");
    expect(exited(0, "").reason).toBe("exit code 0, no output");
  });

  it("keeps long text and takes performance data from every place where they may stand", () => {
    expect(splitOutput("DISK OK | /=5MB\nlong text\nmore | /home=1MB\n/var=2MB\n")).toEqual({
      text: "DISK OK",
      more: "long text\nmore",
      perfdata: "/=5MB  /home=1MB /var=2MB",
    });
  });
});

describe("performance data", () => {
  const values = (text: string) =>
    parsePerfdata(text, "c").measures.map(({ name, labels, value }) => [name, labels?.label, value]);

  it("are read into base units", () => {
    expect(values("time=12ms;50;100;0 'free space'=42%;10:;5: size=3KB rx=7c load=0.25 gone=U")).toEqual([
      ["custom_check_seconds", "time", 0.012],
      ["custom_check_ratio", "free space", 0.42],
      ["custom_check_bytes", "size", 3000],
      ["custom_check_count_total", "rx", 7],
      ["custom_check_value", "load", 0.25],
      ["custom_check_value", "gone", null],
    ]);
  });

  it.each([
    ["B", 1],
    ["MB", 1e6],
    ["GB", 1e9],
    ["TB", 1e12],
    ["KiB", 1024],
    ["MiB", 1_048_576],
    ["GiB", 1_073_741_824],
    ["s", 1],
    ["us", 1e-6],
    ["ns", 1e-9],
  ])("are multiplied by what one %s is in its base unit", (unit, factor) => {
    expect(values(`x=1${unit}`)[0]?.[2]).toBe(factor);
  });

  it("of no form or unit are counted, not guessed", () => {
    expect(parsePerfdata("a=1furlong b=x c d=2", "c")).toMatchObject({
      dropped: 3,
      measures: [{ value: 2 }],
    });
  });

  it("are bounded, each label once", () => {
    const many = Array.from({ length: 60 }, (_, index) => `v${index}=${index}`).join(" ");
    const read = parsePerfdata(`${many} v0=1`, "c");
    expect([read.measures.length, read.dropped]).toEqual([50, 11]);
    expect(parsePerfdata("v=1 v=2", "c")).toMatchObject({ dropped: 1, measures: [{ value: 1 }] });
  });

  it("give finite numbers or nothing for any text", async () => {
    const pieces = fc.array(
      fc.constantFrom("a", "'", "=", "1", "e9", "99999", ";", "|", " ", "%", "KB", "U", "-", ".", "\n"),
    );
    await fc.assert(
      fc.property(
        fc.oneof(
          fc.string(),
          pieces.map((parts) => parts.join("")),
        ),
        (output) => {
          for (const measure of exited(0, output).measures ?? [])
            expect(
              measure.value === null ||
                Number.isFinite(measure.value) ||
                Math.abs(measure.value) === Infinity,
            ).toBe(true);
        },
      ),
    );
  });
});
