import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { seededRandom } from "@ringrift/e2e/seeded-random";
import { type Usage, usageClasses } from "@ringrift/protocol/internal";
import { compact, hourOf, UsageRecorder, UsageStore, usageReport } from "@ringrift/usage/internal";
import { replicate } from "@ringrift/usage/test-kit";
import type { Figure } from "../figure.ts";
import { replayTrace } from "./fault-trace.ts";
import { monthSamples } from "./month-samples.ts";
import { monthSeconds, type PlantedMonth, plantMonth } from "./planted-month.ts";
import { timeQueries } from "./query-times.ts";

/** Records a simulated month on two servers' databases, compares it with the truth, and queries real servers. With `FAULT_TRACE`, replays that file instead. */
export async function run(): Promise<Figure[]> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  try {
    if (process.env.FAULT_TRACE) return await replayTrace(process.env.FAULT_TRACE, directory);
    const now = Math.floor(Date.now() / 1000);
    const month = plantMonth(now - monthSeconds, seededRandom(Number(process.env.FUZZ_SEED ?? 1)));
    console.error(`Recording a month with ${month.ended.length} jobs.`);
    const stores = await recordMonth(month, directory);
    const query = {
      from: 0,
      to: now,
      now,
      by: "node",
      limit: 1000,
      price: null,
      hasNode: () => true,
    } as const;
    const [report, other] = await Promise.all([usageReport(stores[0], query), usageReport(stores[1], query)]);
    if (!isDeepStrictEqual(report, other)) throw new Error("The servers disagree.");
    const data = join(directory, "health-server/server-0");
    const bytes = readdirSync(data).reduce((sum, file) => sum + statSync(join(data, file)).size, 0);
    for (const store of stores) await store.close();
    const disk = {
      name: "usage_disk_mb",
      unit: "MB",
      value: bytes / 1e6,
      note: `${month.ended.length} jobs`,
    };
    return [...accuracy(month, report), disk, ...(await timeQueries(directory))];
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The leader restarts and is replaced every 11 hours. Every 15th time, there is no leader for 30 minutes. */
async function recordMonth(
  month: PlantedMonth,
  directory: string,
): Promise<readonly [UsageStore, UsageStore]> {
  const open = (index: number): UsageStore =>
    new UsageStore({
      path: join(directory, `health-server/server-${index % 2}/usage.db`),
      onReplaced: console.error,
    });
  const ended = Map.groupBy(month.ended, ({ endedAt }) => hourOf(endedAt));
  let [leader, follower] = [open(0), open(1)];
  let recorder = new UsageRecorder(leader);
  let [term, electedAt, hour] = [0, month.start, hourOf(month.start)];
  const synchronize = async (now: number): Promise<void> => {
    await recorder.flush();
    await replicate([leader, follower], now);
    await Promise.all([compact(leader, now), compact(follower, now)]);
  };
  for (const sample of monthSamples(month)) {
    const { at } = sample;
    if (at < electedAt) continue;
    await recorder.addSample(sample);
    for (; hour < hourOf(at); hour += 3600) await recorder.setEndedJobs(hour, ended.get(hour) ?? []);
    if (at - electedAt < 11 * 3600) continue;
    await synchronize(at);
    await leader.close();
    [leader, follower] = [follower, open(term)];
    recorder = new UsageRecorder(leader);
    term += 1;
    electedAt = at + (term % 15 === 0 ? 1800 : 60);
  }
  await synchronize(month.start + monthSeconds);
  return [leader, follower];
}

function accuracy({ truth, badNodes }: PlantedMonth, { total, repeatOffenders }: Usage): Figure[] {
  const capacity = usageClasses.reduce((sum, name) => sum + truth[name], 0);
  const found = repeatOffenders.filter(({ node }) => badNodes.has(node)).length;
  const named = repeatOffenders.length;
  return [
    ...usageClasses.map((name) => ({
      name: `usage_error_${name}`,
      unit: "% of capacity",
      value: (100 * ((total?.hours[name] ?? 0) - truth[name])) / capacity,
      note: `truth: ${((100 * truth[name]) / capacity).toFixed(1)}%`,
    })),
    {
      name: "bad_nodes_found",
      unit: "%",
      value: (100 * found) / badNodes.size,
      note: `${found} of ${badNodes.size}`,
    },
    {
      name: "healthy_among_named",
      unit: "%",
      value: (100 * (named - found)) / named,
      note: `${named - found} of ${named}`,
    },
  ];
}
