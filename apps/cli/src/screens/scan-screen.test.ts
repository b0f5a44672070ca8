import { type CheckReport, createFault, type SignalState } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { worstFirst } from "../scan/checks.ts";
import { scanScreen } from "./scan-screen.ts";
import { table, wrap } from "./table.ts";

const check = (name: string, state: SignalState, fields: Partial<CheckReport> = {}): CheckReport => ({
  check: name,
  state,
  reason: `${name} is ${state}`,
  details: {},
  readings: [],
  observedAt: 0,
  durationSeconds: 0.0124,
  ...fields,
});
const checks = worstFirst([
  check("cpu", "healthy"),
  check("gpu", "unhealthy"),
  check("ib", "not_applicable"),
  check("clock", "unknown"),
  check("disks", "degraded"),
  check("xid", "unhealthy"),
]);

const faults = [
  createFault("gpu_lost", "gpu:0000:3b:00.0", "GPU 5 is lost", { action: "Drain the node." }),
  createFault("disk_full", "mount:/", "/ is almost full", { severity: "warning", action: "" }),
];

describe("the screen of a scan", () => {
  it("begins with the line that monitoring systems read", () => {
    const [first = ""] = scanScreen({ host: "gpu-7", machine: {}, checks, faults }).split("\n");
    expect(first).toBe(
      "SCAN CRITICAL - 6 checks: 2 unhealthy, 1 degraded, 1 unknown, 1 healthy, 1 not applicable | unhealthy=2 degraded=1 unknown=1 healthy=1 not_applicable=1",
    );
    expect(scanScreen({ host: "gpu-7", machine: {}, checks: [], faults: [] })).toMatch(
      /^SCAN UNKNOWN - 0 checks: none \|/,
    );
  });

  it("shows the worst check first, and each fault with what to do", () => {
    const screen = scanScreen({ host: "gpu-7", machine: {}, checks, faults });
    const names = screen.split("\n").flatMap((line) => /^(\w+) +[●▲■○]/.exec(line)?.[1] ?? []);
    expect(names).toEqual(["gpu", "xid", "disks", "clock", "cpu", "ib"]);
    expect(screen).toMatch(
      /\n\nFaults\n {2}■ critical {2}GPU 5 is lost\n {4}Drain the node\.\n {2}▲ warning {2}\/ is almost full$/,
    );
  });

  it("says once what to do about faults in a row that need the same", () => {
    const lost = ["GPU 5 is lost", "GPU 6 is lost"].map((summary) =>
      createFault("gpu_lost", summary, summary, { action: "Drain the node." }),
    );
    expect(scanScreen({ host: "gpu-7", machine: {}, checks, faults: lost })).toMatch(
      /GPU 5 is lost\n {2}■ critical {2}GPU 6 is lost\n {4}Drain the node\.$/,
    );
  });

  it("says what machine it is, and leaves out what nobody knows", () => {
    const whole = scanScreen({
      host: "gpu-7",
      machine: {
        vendor: "Dell Inc.",
        model: "PowerEdge XE9680",
        os: "Ubuntu 22.04",
        kernel: "5.15.0",
        architecture: "x64",
        cpuModel: "Intel Xeon Platinum 8480+",
        cpuSockets: 2,
        cpuCores: 224,
        memoryBytes: 2048 * 1024 ** 3,
        gpuDriver: "590.48.01",
        gpus: [{ name: "NVIDIA H100 80GB HBM3", count: 8 }],
      },
      checks,
      faults,
    });
    expect(whole.split("\n\n")[1]?.split("\n")).toEqual([
      "host    gpu-7",
      "machine Dell Inc. PowerEdge XE9680",
      "system  Ubuntu 22.04, kernel 5.15.0, x64",
      "cpu     2 x Intel Xeon Platinum 8480+, 224 cores",
      "memory  2048.0 GiB",
      "gpus    8 x NVIDIA H100 80GB HBM3, driver 590.48.01",
    ]);
    expect(scanScreen({ host: "a", machine: {}, checks, faults }).split("\n\n")[1]).toBe(
      "host    a\ngpus    unknown",
    );
    expect(scanScreen({ host: "a", machine: { gpus: [] }, checks, faults })).toContain("gpus    none");
  });
});

describe("a table", () => {
  it("wraps its last column at the screen's edge, under itself", () => {
    const lines = table(["A", "REASON"], [["x", "one two three four five six seven eight"]], 30).split("\n");
    expect(lines).toEqual(["A  REASON", "x  one two three four five six", "   seven eight"]);
  });

  it("keeps lines whole where there is no screen, and cuts words that no line holds", () => {
    expect(table(["A", "REASON"], [["x", "y".repeat(200)]]).split("\n")).toHaveLength(2);
    const cut = table(["A", "REASON"], [["x", "y".repeat(60)]], 30).split("\n");
    expect(cut.slice(1).map((line) => line.length)).toEqual([30, 30, 9]);
    expect(wrap("a bb", 4, 30)).toBe("    a bb");
  });

  it("leaves a last column that would be too narrow a readable width", () => {
    const lines = table(["A", "REASON"], [["x".repeat(40), "one two three four five six"]], 20).split("\n");
    expect(lines[2]).toBe(`${" ".repeat(42)}six`);
  });
});
