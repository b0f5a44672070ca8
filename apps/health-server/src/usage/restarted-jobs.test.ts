import type { EventLog } from "@ringrift/history";
import type { PastJob } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { readRestartedJobs } from "./restarted-jobs.ts";

const job = { kind: "slurm", id: "7", name: "train", user: "ada" } as const;
const record = {
  job,
  attempt: 0,
  startedAt: 1000,
  since: 1900,
  at: 2010,
  cause: "",
  exclude: null,
  checkpointAt: null,
};

async function restarted(state: string, attempt: Partial<PastJob>): Promise<boolean> {
  const events = [{ name: "JOB_REQUEUE", data: { ...record, state, reason: "", text: "", advice: [] } }];
  const log = { query: async () => events } as unknown as EventLog;
  const isRestarted = await readRestartedJobs(log, { since: 0, until: 3600 });
  return isRestarted({ ...job, startedAt: 998, endedAt: 2000, ...attempt } as PastJob);
}

it("counts only the attempt that a completed restart ended", async () => {
  expect(await restarted("released", {})).toBe(true);
  expect(await restarted("refused", {})).toBe(false);
  expect(await restarted("released", { id: "8" })).toBe(false);
  expect(await restarted("released", { startedAt: 100, endedAt: 900 })).toBe(false);
  expect(await restarted("released", { startedAt: 2100, endedAt: 2200 })).toBe(false);
});
