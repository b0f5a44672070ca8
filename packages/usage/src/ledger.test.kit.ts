import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as history from "@ringrift/history/internal";
import type { JobOwner, PastJob } from "@ringrift/protocol";
import { type Usage, usageSchema, type Verdict } from "@ringrift/protocol/internal";
import { onTestFinished, vi } from "vitest";
import { type BlockStore, UsageRecorder } from "./recorder.ts";
import type { UsageQuery } from "./report/selection.ts";
import { usageReport } from "./report/usage-report.ts";
import type { NodeSample } from "./sample/sample.ts";
import { createMemoryFile } from "./store/memory-file.test.kit.ts";
import { UsageStore } from "./store/usage-store.ts";

/** Hours after a midnight in UTC, as a Unix timestamp. */
export const at = (hours: number): number => 20_000 * 86_400 + Math.round(hours * 3600);
export const slurmJob = (id: number, name: string = "train"): JobOwner => ({
  kind: "slurm",
  id: String(id),
  name,
  user: "ada",
});

export function node(id: string, fields: Partial<NodeSample> = {}): NodeSample {
  return {
    id,
    gpus: 8,
    expectedGpus: null,
    shares: [],
    rest: "free",
    hasScheduler: true,
    cause: null,
    ...fields,
  };
}

/** An 8-GPU job that ran on gpu-1 for a minute. */
export function endedJob(
  id: number,
  hours: number,
  verdict: Verdict | null,
  fields: Partial<PastJob> = {},
): PastJob {
  return {
    ...slurmJob(id),
    ...{ startedAt: at(hours) - 60, endedAt: at(hours), nodes: ["gpu-1"], gpus: 8, failed: verdict !== null },
    ...{ why: "", step: null, loss: null, checkpoint: null, lostGpuHours: null },
    ...(verdict && { diagnosis: { verdict, node: "gpu-1", rank: 0, summary: "", evidence: [], advice: [] } }),
    ...fields,
  };
}

export function openStore(): UsageStore {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-usage-"));
  const store = new UsageStore({ path: join(directory, "usage.db"), onReplaced: console.error });
  onTestFinished(async () => {
    await store.close();
    rmSync(directory, { recursive: true });
  });
  return store;
}

export function memoryStore(): UsageStore {
  vi.spyOn(history, "createHistoryFile").mockImplementationOnce(createMemoryFile);
  return openStore();
}

/** Samples at these hours with a new recorder, as after a restart. */
export async function record(
  store: BlockStore,
  hours: readonly number[],
  nodes: readonly NodeSample[],
  maxGapHours: number = 48,
): Promise<void> {
  const recorder = new UsageRecorder(store);
  for (const hour of hours)
    await recorder.addSample({
      at: at(hour),
      maxGapSeconds: maxGapHours * 3600,
      nodes,
      schedulerProblem: null,
    });
  await recorder.flush();
}

export async function recordEnded(store: UsageStore, hour: number, jobs: readonly PastJob[]): Promise<void> {
  const recorder = new UsageRecorder(store);
  await recorder.setEndedJobs(at(hour), jobs);
  await recorder.flush();
}

export function queryAt(hours: number, fields: Partial<UsageQuery> = {}): UsageQuery {
  return {
    from: at(0),
    to: at(hours),
    now: at(hours),
    limit: 100,
    price: null,
    hasNode: () => true,
    ...fields,
  };
}

export async function report(
  store: UsageStore,
  hours: number,
  fields: Partial<UsageQuery> = {},
): Promise<Usage> {
  return usageSchema.parse(await usageReport(store, queryAt(hours, fields)));
}

/** The classes that are not 0. */
export async function totals(
  store: UsageStore,
  hours: number,
  fields: Partial<UsageQuery> = {},
): Promise<Record<string, number>> {
  const { total } = await report(store, hours, fields);
  return Object.fromEntries(Object.entries(total?.hours ?? {}).filter(([, value]) => value !== 0));
}
