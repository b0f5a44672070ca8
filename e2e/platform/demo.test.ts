import { execFileSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { GpuList, JobDetail, StatusDocument } from "@ringrift/protocol";
import type { AlertList, NodeDetail } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { openPage, startBrowser } from "../harness/browser/browser.ts";
import { killLeftovers, type Program, startCommand, waitFor } from "../harness/cluster/program.ts";
import { dashboardQueries } from "../harness/services/dashboard-queries.ts";
import { type Prometheus, startPrometheus } from "../harness/services/prometheus.ts";

const ringrift = fileURLToPath(new URL("../../dist/ringrift.js", import.meta.url));

const deploy = new URL("../../deploy/", import.meta.url);
const folder = mkdtempSync(join(tmpdir(), "ringrift-dashboards-"));
/** Stand-ins for the tools of the machine that runs the demo. */
const realTools = join(folder, "bin");

/** Each once: the job of the nodes reads one server again. */
const everyProgram = 'count(up{job!="ringrift-nodes"} == 1)';

let demo: Program;
let prometheus: Prometheus;
let earlier: readonly string[] = [];
beforeAll(async () => {
  earlier = folders();
  mkdirSync(realTools);
  for (const name of [
    "dcgmi",
    "all_reduce_perf",
    "nvidia-bug-report.sh",
    "ipmitool",
    "journalctl",
    "scontrol",
    "reboot",
  ])
    writeFileSync(join(realTools, name), '#!/bin/sh\ntouch "$0.called"', { mode: 0o755 });
  demo = startCommand(process.execPath, [ringrift, "demo"], { PATH: `${realTools}:${process.env.PATH}` });
  // A server lists no agents in its first minute, in which the first test runs.
  prometheus = await startPrometheus(configForDemo(), folder);
  await waitFor(
    "all hosts to be up",
    async () => (demo.output().includes("Cluster is ready") ? true : null),
    () => demo.output(),
  );
});
afterAll(async () => {
  // With a signal that it can hear: it has fifteen programs of its own to end.
  await demo.kill("SIGINT");
  await killLeftovers();
  rmSync(folder, { recursive: true, force: true });
});

async function status(): Promise<StatusDocument> {
  const answer = await fetch("http://127.0.0.1:8890/status", { signal: AbortSignal.timeout(20_000) });
  return (await answer.json()) as StatusDocument;
}

async function read<Answer>(path: string): Promise<Answer> {
  return (await (await fetch(`http://127.0.0.1:8890/v1/${path}`)).json()) as Answer;
}

function folders(): readonly string[] {
  return readdirSync(tmpdir()).filter((name) => name.startsWith("ringrift-demo-"));
}

const cli = (...args: string[]): string =>
  String(execFileSync(process.execPath, [ringrift, ...args, "--server", "127.0.0.1:8890"]));

describe("the demo", () => {
  it("shows a dozen healthy hosts, then a GPU that falls off the bus until it is repaired", async () => {
    const totals = async (): Promise<unknown[]> =>
      (await status()).nodes.filter(({ role }) => role === "agent").map(({ gpus }) => gpus?.total);
    await expect.poll(totals, { interval: 500 }).toEqual(Array.from({ length: 12 }, () => 8));
    // nvidia-smi and the kernel log are read by two checks, and either may be first.
    await waitFor("the lost GPU, with what the kernel says of it", async () => {
      const node = (await status()).nodes.find(({ id }) => id === "gpu-03");
      return node?.gpus?.healthy === 7 && node.reasons.join().includes("Xid 79") ? true : null;
    });
    await expect
      .poll(async () => (await status()).schedulable)
      .toMatchObject([{ node: "gpu-03", scheduler: "slurm" }]);
    const second = startCommand(process.execPath, [ringrift, "demo"], {});
    expect(await second.exited).toBe(1);
    expect(second.output()).toMatch(/^Port 8890 is in use by another process\.\n.+\n$/);
    await waitFor("the end of the fault that the demo tells of", async () =>
      demo.output().includes("marked as repaired") ? true : null,
    );
    await waitFor("the GPUs of the node to be well", async () => {
      const node = (await status()).nodes.find(({ id }) => id === "gpu-03");
      // On a busy machine, another fault says that it is overloaded.
      const isOfGpu = ({ kind }: { readonly kind: string }): boolean => kind.startsWith("gpu");
      return node?.gpus?.healthy === 8 && !node.faults.some(isOfGpu) ? true : null;
    });
  });

  it("shows an unmodified job's progress from its log, and names the rank that slows a job", async () => {
    const progress = async (id: number) => (await read<JobDetail>(`jobs/${id}`)).job.progress;
    await expect
      .poll(() => progress(88_119))
      .toMatchObject({ step: expect.any(Number), log: expect.anything() });
    await expect
      .poll(async () => (await progress(88_118))?.speed?.cause, { timeout: 240_000, interval: 1000 })
      .toMatchObject({ kind: "data_loader", rank: 3, node: "gpu-11" });
  }, 300_000);

  it("fills every panel of the dashboards in a real Prometheus, which finds the agents by itself", async () => {
    const { program, query } = prometheus;
    await waitFor(
      "Prometheus to read 3 servers and 12 agents",
      async () => ((await query(everyProgram))[0]?.value[1] === "15" ? true : null),
      () => `${demo.output()}\n${program.output().slice(-2000)}`,
    );
    const queries = dashboardQueries(new URL("grafana/", deploy));
    expect(queries.length).toBeGreaterThan(30);
    let empty: readonly string[] = [];
    await waitFor(
      "data for each panel",
      async () => {
        const rows = await Promise.all(queries.map(({ expr }) => query(expr)));
        empty = queries.filter((_, index) => rows[index]?.length === 0).map(({ where }) => where);
        return empty.length === 0 ? true : null;
      },
      () => empty.join(", "),
    );
    // A rule is worked out some seconds after the last agent was read.
    const expected = async (): Promise<readonly string[]> =>
      (await query("cluster:ringrift_gpus_expected:sum")).map(({ value }) => value[1]);
    await expect.poll(expected, { timeout: 60_000, interval: 500 }).toEqual(["96"]);
    expect(await program.kill("SIGTERM")).toBe(0);
  });

  it("lets a visitor validate the spare node", async () => {
    const validate = startCommand(
      process.execPath,
      [ringrift, "validate", "gpu-09", "--server", "127.0.0.1:8890"],
      {},
    );
    expect(await validate.exited, validate.output()).toBe(0);
  });

  it("repairs a node automatically, without any tool of this machine", async () => {
    const isHandled = async (): Promise<boolean> =>
      (await read<AlertList>("alerts")).alerts.some(
        ({ state, automation }) => state === "firing" && automation?.isHandling,
      );
    await expect.poll(isHandled, { timeout: 320_000, interval: 1000 }).toBe(true);
    const browser = await startBrowser();
    onTestFinished(() => browser.close());
    for (const path of ["", "alerts"]) {
      const { page } = await openPage(browser, `http://127.0.0.1:8890/#/${path}`);
      await page.getByRole("heading", { name: /fell off the bus.*Automation is handling this/ }).waitFor();
    }
    await expect.poll(demo.output, { timeout: 320_000, interval: 1000 }).toContain("jobs restarted");
    const { repair, drain, node: repaired } = await read<NodeDetail>("nodes/gpu-10");
    expect(repair).toMatchObject({ state: "completed", steps: Array(6).fill({ state: "done" }) });
    expect(drain).toBeNull();
    const { serial } =
      (await read<GpuList>("gpus")).gpus.find(({ node, index }) => node === "gpu-10" && index === 4) ?? {};
    const bundle = repaired.maintenance?.evidence?.detail ?? "";
    expect(String(execFileSync("tar", ["-xzOf", bundle, "--wildcards", "*/summary.txt"]))).toContain(
      `LOST, not listed by nvidia-smi\n  Serial number ${serial}`,
    );
    expect(readdirSync(realTools).filter((name) => name.endsWith(".called"))).toEqual([]);
  }, 360_000);

  it("restarts a hung job once, and shows both attempts", async () => {
    await expect.poll(demo.output, { timeout: 300_000, interval: 1000 }).toContain("resumed from step");
    await expect
      .poll(() => cli("job", "mixtral-sft"), { timeout: 40_000, interval: 2000 })
      .toMatch(
        /Attempt 1: failed.*data loader.*s of unsaved work.*Decision:.*Attempt 2: (?:starting|training|checkpoint).*1 of 3/s,
      );
    await expect
      .poll(() => cli("job", "mixtral-sft"), { timeout: 90_000, interval: 3000 })
      .toContain("Attempt 2: completed");
    expect(cli("audit").match(/automation.*Requeue job/g)).toHaveLength(1);
    expect(readdirSync(realTools).filter((name) => name.endsWith(".called"))).toEqual([]);
  }, 450_000);

  it("blames the hang, not the time limit, for a past job that `usage` reports as stuck", () => {
    expect(cli("job", "87950")).toContain("Cause: The job was stuck");
  });

  it("leaves nothing behind", async () => {
    const own = folders().filter((name) => !earlier.includes(name));
    expect(own).toHaveLength(1);
    expect(await demo.kill("SIGINT")).toBe(0);
    expect(own.some((name) => existsSync(`${tmpdir()}/${name}`))).toBe(false);
    await expect(status()).rejects.toThrow();
  });

  it("starts at a scene, and continues with the next", async () => {
    demo = startCommand(process.execPath, [ringrift, "demo", "--scene", "leader"], {});
    await expect
      .poll(() => demo.output().match(/(?<= \[)[a-z-]+(?=\] )/g), { timeout: 120_000, interval: 1000 })
      .toEqual(["leader", "crash-loop"]);
  }, 150_000);
});

/** The configuration that we ship, with the addresses of the demo and without its patience. */
function configForDemo(): string {
  cpSync(new URL("prometheus/", deploy), folder, { recursive: true });
  const config = join(folder, "prometheus.yml");
  const text = readFileSync(config, "utf8")
    .replaceAll("10.0.0.1:8790", "127.0.0.1:8890")
    .replaceAll("10.0.0.2:8790", "127.0.0.1:8891")
    .replaceAll("10.0.0.3:8790", "127.0.0.1:8892")
    .replaceAll("15s", "3s")
    .replaceAll("- url:", "- refresh_interval: 2s\n        url:")
    .replace("# - ringrift-faults", "- ringrift-faults");
  writeFileSync(config, text);
  return config;
}
