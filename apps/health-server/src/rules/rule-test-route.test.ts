import { EventLog, MemoryStore, type MinuteRun, type RunsQuery } from "@ringrift/history";
import type { RuleTest } from "@ringrift/protocol/internal";
import { noRules, readCondition } from "@ringrift/rules/internal";
import { describe, expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addRuleTest } from "./rule-test-route.ts";

const now = 1_800_000_000;
const day = 86_400;
const run = (node: string, secondsAgo: number, seconds: number): MinuteRun => ({
  node,
  from: now - secondsAgo,
  to: now - secondsAgo + seconds,
});

async function createServer(runs: readonly MinuteRun[] = []) {
  const events = new EventLog({ emitter: "s1", start: 1, store: new MemoryStore(), wallSeconds: () => now });
  await events.open();
  const asked: RunsQuery[] = [];
  const condition = readCondition("gpu_temperature_celsius > 85 for 10m");
  if ("mistake" in condition) throw new Error(condition.mistake);
  const hot = { name: "hot_gpu", condition, severity: "critical", summary: null, action: "" } as const;
  const app = createApp();
  addRuleTest(
    app,
    {
      store: {
        runs: async (query) => {
          asked.push(query);
          return { from: query.from, runs };
        },
      },
      events,
      alerts: () => [],
      nodes: () => [{ id: "gpu-1", labels: { rack: "r12" }, provider: null, version: "1" }],
    },
    () => ({ ...noRules, rules: [{ ...hot, nodes: null, label: "rack=r12" }] }),
    () => now,
  );
  const ask = async (rule: string, more = "") => {
    const answer = await app.request(
      `http://127.0.0.1/v1/alerts/test?rule=${encodeURIComponent(rule)}${more}`,
    );
    return { status: answer.status, body: (await answer.json()) as RuleTest & { detail: string } };
  };
  return { ask, asked, events };
}

describe("the test of an alert rule", () => {
  it("counts the alerts that a condition would have raised in the last week, by node", async () => {
    const { ask, asked } = await createServer([
      run("gpu-1", 5 * day, 1200),
      run("gpu-1", day, 900),
      run("gpu-2", day, 300),
      run("gpu-3", 3600, 3600),
    ]);
    const { body } = await ask("gpu_temperature_celsius > 85 for 10m");
    expect(asked).toEqual([
      { name: "gpuTemperature", comparison: ">", limit: 85, from: now - 7 * day, to: now },
    ]);
    expect(body).toMatchObject({ alerts: 3, nodeCount: 2, seconds: 600 + 300 + 3000, prometheus: null });
    expect(body.nodes).toEqual([
      { node: "gpu-1", alerts: 2, seconds: 900, lastAt: now - day + 600 },
      { node: "gpu-3", alerts: 1, seconds: 3000, lastAt: now - 3000 },
    ]);
  });

  it("knows the rules of the server, and for which nodes they are", async () => {
    const { ask } = await createServer([run("gpu-1", day, 900), run("gpu-2", day, 900)]);
    const { body } = await ask("hot_gpu", `&since=${now - 2 * day}`);
    expect(body).toMatchObject({
      rule: "hot_gpu: gpu_temperature_celsius > 85 for 10m, label rack=r12",
      from: now - 2 * day,
      nodes: [{ node: "gpu-1" }],
    });
  });

  it("counts events, and the alerts that a known kind of fault had", async () => {
    const { ask, events } = await createServer();
    for (const secondsAgo of [9000, 8000, 7000, 100]) {
      const data = { nodeId: "gpu-1", daemon: "trainer", reason: "" };
      events.record({ name: "DAEMON_FAILED", data }, now - secondsAgo, null);
    }
    expect((await ask("DAEMON_FAILED 3 times within 1h")).body).toMatchObject({
      nodes: [{ node: "gpu-1", alerts: 1, seconds: 1600, lastAt: now - 7000 }],
    });
    const alert = {
      alertId: "a1",
      nodeId: "gpu-1",
      kind: "disk_full",
      subject: "mount:/",
      severity: "critical",
    };
    const texts = { summary: "/ is full", action: "", durationSeconds: 500, returns: 0 };
    events.record({ name: "ALERT_RESOLVED", data: { ...alert, ...texts } as never }, now - 1000, null);
    expect((await ask("disk_full")).body).toMatchObject({
      rule: "disk_full",
      nodes: [{ node: "gpu-1", alerts: 1, seconds: 500, lastAt: now - 1500 }],
    });
  });

  it("gives the query for Prometheus where the history does not have the reading", async () => {
    const { ask, asked } = await createServer();
    const { body } = await ask(
      'filesystem_available_bytes{mount="/data*"} < 10 GB for 5m',
      `&since=${now - day}`,
    );
    expect(asked).toEqual([]);
    expect(body).toMatchObject({ alerts: null, nodes: [] });
    expect(body.prometheus).toBe(
      'sum_over_time(min_over_time((ringrift_filesystem_available_bytes{mount=~"/data.*"} < bool 10000000000)[5m:1m])[1d:1m]) > 0',
    );
    // Of the coolest GPU nothing is kept.
    expect((await ask("gpu_temperature_celsius < 10")).body.alerts).toBeNull();
  });

  it.each([
    ["hot_gp", "Did you mean hot_gpu?"],
    ["gpu_temprature_celsius > 85", "Did you mean gpu_temperature_celsius?"],
    ["", "invalid syntax"],
  ])("refuses what it does not know: %j", async (rule, part) => {
    const { status, body } = await (await createServer()).ask(rule);
    expect([status, body.detail]).toEqual([400, expect.stringContaining(part)]);
  });
});
