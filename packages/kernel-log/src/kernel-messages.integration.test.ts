import { readdirSync, readFileSync } from "node:fs";
import { bySource, expectTypedRemedy, readCapture } from "@ringrift/probe-kit/test-kit";
import { createGpuRoster } from "@ringrift/probes-gpu/internal";
import type { Fault } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { judgeKernelLog, judgeXids } from "./core/judge-kernel-log.ts";
import { createKernelFaults } from "./core/kernel-faults.ts";

const folder = new URL("../../probes/fixtures/kernel-messages/", import.meta.url);
const head = "fault\tpart or reason\twritten by\tseen in\tmessage";
const leastPublicLogs = 200;
const now = 1_800_000_000;

const tables = readdirSync(folder)
  .filter((name) => name.endsWith(".tsv"))
  .map((name) => {
    const [first, ...lines] = readFileSync(new URL(name, folder), "utf8").trimEnd().split("\n");
    return { name, first, rows: lines.map((line) => line.split("\t")) };
  });

/** What both checks of the kernel log report once the lines were written so many times. */
function faultsAfter(lines: readonly string[], times: number): readonly Fault[] {
  const roster = createGpuRoster();
  const faults = createKernelFaults("boot", roster);
  const all = Array.from({ length: times }, () => lines).flat();
  for (const [index, message] of all.entries())
    faults.take({ position: `${index}`, bootId: "boot", at: now, message }, now);
  faults.settle(now);
  const evidence = { faults, from: "", problem: null, memoryProblem: null, linesRead: 0, linesLost: 0 };
  const expected = { logWanted: true, gpus: true };
  return [
    ...judgeXids(evidence, expected, roster, now).faults,
    ...judgeKernelLog(evidence, expected, now).faults,
  ];
}

const alarms = (faults: readonly Fault[]) => faults.filter(({ severity }) => severity !== "info");
const named = (faults: readonly Fault[]) =>
  faults.map(({ kind, severity, subject }) => `${kind} ${severity} ${subject}`).sort();

/** Several faults of one row stand apart by `; `, and so do their parts. */
function checkRow([fault = "", part = "", , , message = ""]: readonly string[]): void {
  const lines = message.split("\\n");
  if (fault === "none") {
    // A harmless line stays harmless in a storm.
    expect.soft(named(alarms(faultsAfter(lines, lines.length > 1 ? 1 : 200))), message).toEqual([]);
    return;
  }
  const [kinds = "", needed = "1"] = fault.split(" x");
  const parts = part.split("; ");
  const faults = faultsAfter(lines, Number(needed));
  const wanted = kinds.split("; ").map((kind, index) => `${kind} ${parts[index]}`);
  expect.soft(named(faults), message).toEqual(wanted.sort());
  expect.soft(named(alarms(faultsAfter(lines, Number(needed) - 1))), `too few of ${message}`).toEqual([]);
  for (const fault of faults) expectTypedRemedy(fault);
  for (const { summary, action } of faults) {
    expect
      .soft(summary, message)
      .not.toMatch(/%|undefined|\(host\)|(?<!\b(?:the|this|a)) host\b|…|\(\)| {2}/);
    expect.soft(action, message).not.toMatch(/undefined|…$|^$/);
  }
}

describe.each(tables)("the table $name", ({ first, rows }) => {
  it("has five columns, all filled", () => {
    expect(first).toBe(head);
    expect(rows.filter((row) => row.length !== 5 || row.includes(""))).toEqual([]);
  });

  it("gives each message its fault and no other", () => {
    for (const row of rows) checkRow(row);
  });
});

it("the rate limiting message after a GSP timeout is enough to request a reset", () => {
  const [message = ""] = /NVRM: Rate limiting.*/.exec(readCapture("kernel-log/gsp-timeout.log")) ?? [];
  const gpu = bySource({ synthetic: "gpu:0000:4c:00.0", thirdParty: "gpu:0000:9b:00.0" });
  checkRow(["gpu_needs_reset critical", gpu, "", "", message]);
});

it(`The tables hold lines of at least ${leastPublicLogs} public kernel logs`, () => {
  const logs = new Set(tables.flatMap(({ rows }) => rows.flatMap((row) => row[3]?.split(" ") ?? [])));
  logs.delete("source");
  expect(logs.size).toBeGreaterThanOrEqual(leastPublicLogs);
});
