import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { SavedOverview } from "@ringrift/cluster-state/internal";
import { createFault, type LeaderView } from "@ringrift/protocol";
import { emptyPackedView, packedViewSchema } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, expect, it } from "vitest";
import { createClusterFile } from "./cluster-file.ts";

const component = { score: 0, weight: 0.25, known: true, detail: "" };
const components = {
  nodeAvailability: component,
  circuitHealth: component,
  errorRate: component,
  recovery: component,
};
const whole: LeaderView = {
  gate: { state: "paused", reasons: [], quietSeconds: null },
  score: { score: 0, level: "CRITICAL", partial: false, reasons: [], components },
  counts: { total: 10_000, takeWork: 0, unknown: 0, gpus: 0, usableGpus: 0 },
  nodes: Array.from({ length: 10_000 }, (_, index) => ({
    ...{ id: `gpu-${index}`, role: "agent", state: "unhealthy", stoppedSeconds: index },
    faults: [{ ...createFault("gpu_lost", "gpu:0", `${index} errors`), ageSeconds: index }],
  })),
  ...{ faults: [], alerts: [], notifications: [], omitted: 0, isSettled: true },
};
const packed = { view: emptyPackedView(whole), at: 5 };
const saved: SavedOverview = { version: 1, nodes: [], decided: { ...packed, whole } };

let directory: string;
let problems: string[];
const path = (): string => join(directory, "cluster.json");
const open = (): ReturnType<typeof createClusterFile> =>
  createClusterFile(path(), {
    clock: { read: () => ({ now: 9, wall: 9, uptime: 9, boot: null }) },
    onProblem: (problem) => problems.push(problem),
  });
async function save(...values: readonly SavedOverview[]): Promise<void> {
  const file = open();
  for (const value of values) file.save(value);
  await file.flushed();
}
function change(fields: object): void {
  writeFileSync(path(), JSON.stringify({ ...JSON.parse(readFileSync(path(), "utf8")), ...fields }));
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "ringrift-cluster-"));
  problems = [];
});
afterEach(() => rmSync(directory, { recursive: true }));

it("keeps all of 10,000 bad nodes in less than a megabyte", async () => {
  await save(saved);
  expect(open().load()).toEqual(saved);
  expect(readFileSync(path()).length).toBeLessThan(1e6);
});

it("writes a packed view, without which 0.4.0 discards the deflated one", async () => {
  await save(saved);
  expect(
    packedViewSchema.safeParse(JSON.parse(readFileSync(path(), "utf8")).decided.view).error,
  ).toBeUndefined();
});

it("saves the latest value even if the previous save takes longer", async () => {
  await save(saved, { ...saved, decided: null });
  expect(open().load()?.decided).toBeNull();
});

it("reads the file of an older version", async () => {
  await save(saved);
  change({ deflatedView: undefined });
  expect([open().load()?.decided, problems]).toEqual([packed, []]);
});

it("reports a corrupt view, and does not count its nodes as healthy", async () => {
  await save(saved);
  change({ deflatedView: "AAAA" });
  expect([open().load()?.decided, problems]).toEqual([packed, [expect.stringContaining("is corrupt")]]);
  expect(packed.view.omitted).toBe(10_000);
});
