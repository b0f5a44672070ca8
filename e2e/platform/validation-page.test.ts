import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import type { LiveNodePage } from "@ringrift/protocol";
import type { PortResult, Repair, ValidationResult } from "@ringrift/protocol/internal";
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { addAxe, findFaults, looks, openForAxe } from "../harness/browser/axe.ts";
import { closePages, startBrowser } from "../harness/browser/browser.ts";
import { type Cluster, startCluster } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { idleHost } from "../harness/hosts/idle-host.ts";
import { installPerftest } from "../harness/rdma/simulated-perftest.ts";

const token = "a-token-for-tests";
const folder = mkdtempSync(join(tmpdir(), "ringrift-validation-page-"));
const noFaults = { violations: [], wide: 0 };
let browser: Browser;
let cluster: Cluster;
let host: TrainingHost;
let url: string;

const livePage = async (): Promise<LiveNodePage> =>
  (await (await fetch(`${url}/v1/live/nodes/agent-1`)).json()) as LiveNodePage;
const press = (page: Page, name: string): Promise<void> =>
  page.getByRole("button", { name, exact: true }).click();
const card = (page: Page): Locator => page.getByRole("region", { name: "Validation", exact: true });

async function open(look: (typeof looks)[number] = ["light", 1280]): Promise<Page> {
  const page = await openForAxe(browser, `${url}/#/nodes/agent-1`, look);
  page.setDefaultTimeout(60_000);
  return page;
}

beforeAll(async () => {
  writeFileSync(join(folder, "token"), token, { mode: 0o600 });
  browser = await startBrowser();
  cluster = await startCluster({
    servers: 1,
    agents: 1,
    serverEnv: { RINGRIFT_API_TOKEN_FILE: join(folder, "token"), PATH: "/nonexistent" },
    hostOf: (name, root) => {
      host = new TrainingHost(root, { name });
      return host;
    },
  });
  url = cluster.servers[0]?.url ?? "";
  await waitFor("the node's GPUs", async () => (await livePage()).inventory?.[0] ?? null);
});
afterEach(({ task }) => closePages(browser, task.result?.state));
afterAll(async () => {
  await browser?.close();
  await cluster?.stop();
  rmSync(folder, { recursive: true, force: true });
});

describe("the node page", () => {
  it("requires a sign-in, explains a refusal, and runs and aborts validations", async () => {
    const page = await open();
    await press(page, "Validate…");
    await page.getByRole("dialog").getByLabel("API token").fill(token);
    await press(page, "Sign in");
    await page.getByLabel("Your name").fill("anna");
    await press(page, "Validate");
    await page
      .getByRole("dialog")
      .getByRole("alert")
      .getByText(/python3/)
      .waitFor();
    expect(await findFaults(page)).toEqual(noFaults);
    expect(host.testCalls()).toEqual([]);

    host.endJobs();
    host.setTests({ hangs: true });
    await press(page, "Validate");
    await card(page).getByText("Running dcgm (test 1 of 3)").waitFor();
    expect(await card(page).textContent()).toContain("by anna");
    expect(await findFaults(page)).toEqual(noFaults);
    await page.getByRole("region", { name: "GPUs", exact: true }).getByText("Validation").waitFor();
    await press(page, "Abort validation…");
    await press(page, "Abort validation");
    await card(page).getByRole("status").getByText("Could not test").waitFor();

    host.setTests({ failingGpus: [5] });
    await press(page, "Validate…");
    await press(page, "Validate");
    await card(page)
      .getByRole("row", { name: /^GPU 5 Failed 165\d+0005/ })
      .waitFor();
    await card(page).locator("summary", { hasText: "Could not test" }).click();
    expect(await findFaults(page)).toEqual(noFaults);
  });

  it("lists the serial numbers of healthy and lost GPUs", async () => {
    host.begin("lost", [5]);
    const page = await open();
    await page.getByText("GPU serial numbers and UUIDs").click();
    await page.getByRole("row", { name: /^GPU 5 \(lost\) \S+ 165\d+0005 GPU-\S+5$/ }).waitFor();
    await page.getByRole("row", { name: /^GPU 6 \S+ 165\d+0006 GPU-\S+6$/ }).waitFor();
  });

  it.each(looks)("shows a repair's steps, notes and peer bandwidth (%s, %i px)", async (...look) => {
    const steps: Repair["steps"] = [
      { step: "drain", state: "done", at: 1, detail: `<img src=x>${"x".repeat(200)}` },
      { step: "wait", state: "running", at: 2, detail: "Job 7 is still running." },
    ];
    const result: ValidationResult = {
      outcome: "failed",
      summary: "Low bandwidth.",
      nextStep: "Check the NVLinks.",
      gpus: [],
      tests: [
        { name: "dcgm", outcome: "passed", summary: "", notes: ["Persistence mode is off."], seconds: 9 },
      ],
      bandwidth: { busBytesPerSecond: 200e9, setup: "", peers: { nodes: 7, medianBytesPerSecond: 400e9 } },
    };
    const maintenance = { validation: { id: "v1", by: "", startedAt: 1, finishedAt: 10, result } };
    const real = await livePage();
    let state: Repair["state"] = "running";
    const page = await open(look);
    await page.route("**/v1/live/nodes/*", (route) =>
      route.fulfill({ json: { ...real, maintenance, repair: { alert: "a1", kind: null, state, steps } } }),
    );
    const timeline = async (name: string): Promise<string | null> => {
      await page.reload();
      await addAxe(page);
      return await page.getByRole("region", { name }).textContent();
    };
    expect(await timeline("Automatic repair in progress")).toMatch(/<img src=x>.*running(.*pending){4}/s);
    expect(await card(page).textContent()).toMatch(
      /NVLinks.*50% of the median of 7 peers.*Note: Persistence/s,
    );
    await page.getByText("GPU serial numbers and UUIDs").click();
    expect(await findFaults(page)).toEqual(noFaults);
    state = "canceled";
    expect(await timeline("Automatic repair canceled")).not.toMatch(/running|pending/);
  });

  it.each(looks)("shows the matrix of the node's fabric test (%s, %i px)", async (...look) => {
    const path = `Rail 2: the path from <img src=x> to ${"x".repeat(200)} is slow.`;
    const entry = (node: string, rail2: Partial<PortResult> | null, run: string = "r1") => {
      const good = { outcome: "passed", summary: "", inBytesPerSecond: 49e9, outBytesPerSecond: 49e9 };
      const ports =
        rail2 &&
        [...Array(8).keys()].map((rail) => ({
          rail,
          port: `mlx5_${rail}`,
          ...good,
          ...(rail === 2 && rail2),
        }));
      const outcome = ports?.[2]?.outcome ?? "could_not_test";
      const result = {
        outcome,
        summary: ports ? "See the ports." : "No <b>perftest</b>.",
        tests: [],
        gpus: [],
      };
      const validation = { id: node, by: "", startedAt: 1, finishedAt: 10, fabric: { run, ports }, result };
      return { node, isConnected: true, validation };
    };
    const validations = [
      entry("agent-1", { paths: [path] }),
      entry("gpu-2", { paths: [path] }),
      entry("gpu-3", { outcome: "failed", summary: "Receives 120 Gb/s.", inBytesPerSecond: 15e9 }),
      entry("gpu-4", null),
      entry("other-run", {}, "r2"),
    ];
    const json = { ...(await livePage()), maintenance: { validation: validations[0]?.validation } };
    const page = await open(look);
    await page.route("**/v1/live/nodes/*", (route) => route.fulfill({ json }));
    await page.route("**/v1/validations", (route) => route.fulfill({ json: { validations } }));
    const matrix = page.getByRole("region", { name: "Fabric test" });
    await matrix.getByRole("row", { name: /^gpu-3 Failed .*critical 120\/392/ }).waitFor();
    expect(await matrix.getByRole("link").allTextContents()).toEqual(["gpu-3", "gpu-4", "agent-1", "gpu-2"]);
    expect(await matrix.getByRole("link").first().getAttribute("href")).toBe("#/nodes/gpu-3");
    expect(await matrix.getByText(path).count()).toBe(1);
    await matrix.getByRole("row", { name: /^gpu-4 .*No <b>perftest<\/b>/ }).waitFor();
    expect(await findFaults(page)).toEqual(noFaults);
  });
});

it("starts a fabric test from the node table, and leads to its progress and matrix", async () => {
  const hosts = [idleHost(), idleHost(), idleHost()] as const;
  hosts.map((each, at) => installPerftest(each, 18_700 + 10 * at))[1]?.set({ mlx5_1: { in: 0.3 } });
  const own = await startCluster({
    servers: 1,
    agents: 3,
    hostOf: (id) => (hosts[Number(id.at(-1)) - 1] ?? hosts[0]).host,
    serverEnv: { PATH: "/nonexistent" },
  });
  onTestFinished(() => own.stop());
  const server = own.servers[0]?.url;
  await waitFor("the server", async () => (await fetch(`${server}/v1/validations`)).ok || null);
  const page = await openForAxe(browser, `${server}/#/nodes`, ["dark", 390]);
  page.setDefaultTimeout(120_000);
  for (const { id } of own.agents) await page.getByLabel(`Select ${id}`).check();
  expect(await findFaults(page)).toEqual(noFaults);
  await press(page, "Test fabric…");
  await page.getByLabel("Your name").fill("anna");
  await press(page, "Test fabric");
  await press(page, "View progress");
  const matrix = page.getByRole("region", { name: "Fabric test" });
  await matrix.getByText("0 of 3 nodes finished").waitFor();
  await matrix.getByText("Nodes: 3 · Failed: 1 · Passed: 2").waitFor();
  await matrix
    .getByRole("row", { name: /Failed.*117\/390/ })
    .getByRole("link", { name: "agent-2" })
    .click();
  await card(page)
    .getByRole("status")
    .getByText(/Receives 117 Gb\/s/)
    .waitFor();
  await matrix.getByRole("row", { name: /^agent-3 Passed/ }).waitFor();
  expect(await card(page).textContent()).toContain("by anna");
}, 240_000);
