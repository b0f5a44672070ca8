import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { AlertList } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, waitFor } from "../harness/cluster/program.ts";

describe("alert rules of a user", () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-rules-"));
  const rulesFile = join(directory, "rules.yaml");
  const memory = (limit: string, severity: string): string => `rules:
  memory_check:
    when: memory_available_bytes > ${limit} for 1s
    severity: ${severity}
    summary: "{value} of memory are free"
    nodes: agent-*
`;
  let cluster: Cluster;

  beforeAll(async () => {
    writeFileSync(rulesFile, memory("1 MB", "critical"));
    cluster = await startCluster({ servers: 1, agents: 1, serverEnv: { RINGRIFT_RULES_FILE: rulesFile } });
  });
  afterAll(async () => {
    await cluster?.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Severities of the firing alerts of the rule. */
  async function firing(): Promise<string> {
    const answer = await fetch(new URL("/v1/alerts", cluster.servers[0]?.url));
    const { alerts } = (await answer.json()) as AlertList;
    return alerts
      .filter(({ kind, state }) => kind === "custom:memory_check" && state === "firing")
      .map(({ node, severity, summary }) => `${node} ${severity} ${summary.replace(/^[\d.]+ \w+/, "N")}`)
      .join(", ");
  }
  const waitForAlert = (expected: string): Promise<true> =>
    waitFor(expected === "" ? "no alert" : expected, async () =>
      (await firing()) === expected ? true : null,
    );

  it("raise an alert of the node, which leaves it at work", async () => {
    await waitForAlert("agent-1 critical N of memory are free");
    const status = await cluster.servers[0]?.status();
    const node = status?.nodes.find(({ id }) => id === "agent-1");
    expect(node?.faults.map(({ kind }) => kind)).toContain("custom:memory_check");
    expect(node?.state).toBe("degraded");
    expect(status?.headline.text).toContain("of memory are free");
  });

  it("are read again at SIGHUP, and stay as they were where the file is bad", async () => {
    const [server] = cluster.servers;
    writeFileSync(rulesFile, memory("1 MB", "warning"));
    server?.program.process.kill("SIGHUP");
    await waitForAlert("agent-1 warning N of memory are free");
    writeFileSync(rulesFile, memory("1 MB", "urgent"));
    server?.program.process.kill("SIGHUP");
    await waitFor("the refusal", async () =>
      server?.program.output().includes(`${rulesFile}:4:5: rules.memory_check.severity is`) ? true : null,
    );
    expect(await firing()).toBe("agent-1 warning N of memory are free");
    writeFileSync(rulesFile, memory("1000 TB", "warning"));
    server?.program.process.kill("SIGHUP");
    await waitForAlert("");
  });

  it("can be tested against the past with one command", async () => {
    const [server] = cluster.servers;
    const env = { RINGRIFT_SERVERS: `${server?.url.replace("http", "ws")}/mesh` };
    const test = async (...args: readonly string[]): Promise<string> => {
      const program = startProgram("cli", ["alerts", "test", ...args], env);
      expect(await program.exited, program.output()).toBe(0);
      return program.output();
    };
    expect(await test("NODE_UP within 1h", "--since", "1h")).toMatch(
      /In the last 60 min: 2 alerts on 2 nodes.*agent-1 +1 /s,
    );
    expect(await test("memory_check")).toContain("sum_over_time((ringrift_memory_available_bytes > bool");
    expect(JSON.parse(await test("cpu_utilization_ratio > 99% for 1h", "--json"))).toMatchObject({
      alerts: 0,
    });
  });

  it("are refused with file and place by config check and at a start, exit code 78, when their file is bad", async () => {
    const bad = join(directory, "bad.yaml");
    writeFileSync(bad, "rules:\n  hot: gpu_temprature_celsius > 85\n");
    for (const args of [["config", "check"], []]) {
      const program = startProgram("health-server", args, {
        RINGRIFT_RULES_FILE: bad,
        RINGRIFT_DATA_DIR: join(directory, "data"),
      });
      expect(await program.exited).toBe(78);
      expect(program.output()).toContain(`${bad}:2:3: rules.hot`);
      expect(program.output()).toContain("Did you mean gpu_temperature_celsius?");
    }
  });

  it("have a guide whose example is accepted", async () => {
    const guide = readFileSync(new URL("../../docs/reference/rules.md", import.meta.url), "utf8");
    const [, example = ""] = /```yaml\n(.*?)```/s.exec(guide) ?? [];
    expect(example).toContain("rules:");
    const file = join(directory, "example.yaml");
    writeFileSync(file, example);
    const program = startProgram("health-server", ["config", "check", "--rules-file", file], {});
    expect(await program.exited, program.output()).toBe(0);
  });
});
