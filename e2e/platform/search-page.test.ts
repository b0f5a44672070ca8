import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { TrainingHost } from "@ringrift/local/training-host";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { findFaults, looks, openForAxe } from "../harness/browser/axe.ts";
import { closePages, startBrowser } from "../harness/browser/browser.ts";
import { type Cluster, startCluster } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";

let browser: Browser;
let cluster: Cluster;
let hosts = 0;

beforeAll(async () => {
  browser = await startBrowser();
  cluster = await startCluster({
    servers: 1,
    agents: 2,
    hostOf: (name, folder) => {
      const host = new TrainingHost(folder, { name, jobs: [{ id: 4711, name: "pretrain" }] });
      if (hosts++ === 0) host.changeGpu(3, { values: { vbios_version: "96.00.74.00.01" } });
      return host;
    },
  });
  const [server] = cluster.servers;
  const isUp = () =>
    fetch(`${server?.url}/readyz`).then(
      ({ ok }) => ok || null,
      () => null,
    );
  await waitFor("the server", isUp, () => "");
});
afterEach(({ task }) => closePages(browser, task.result?.state));
afterAll(async () => {
  await browser?.close();
  await cluster?.stop();
});

async function openNodes(look: (typeof looks)[number] = ["light", 1280]): Promise<Page> {
  const page = await openForAxe(browser, `${cluster.servers[0]?.url}/#/nodes`, look);
  await page.getByText("Differences: VBIOS").waitFor({ timeout: 40_000 });
  return page;
}

async function paste(page: Page, text: string): Promise<void> {
  await page.getByLabel("Search nodes, jobs").fill(text);
  await page.keyboard.press("Enter");
}

it.each(looks)("filters the nodes by a mixed VBIOS (%s, %i pixels)", async (...look) => {
  const page = await openNodes(look);
  await page.getByRole("heading", { name: "Inventory" }).click();
  await page.getByRole("link", { name: "96.00.74.00.01 +" }).click();
  await page.getByText("1 of 2", { exact: true }).waitFor();
  await page.getByLabel("Search nodes, jobs").fill("0");
  await page.getByText("Showing the first 8 results").waitFor();
  expect(await findFaults(page)).toEqual({ violations: [], wide: 0 });
});

it("waits for a slow server before Enter opens a job or a serial number", async () => {
  const page = await openNodes();
  await page.getByRole("heading", { name: "Inventory" }).click();
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Download GPU list" }).click();
  const row =
    readFileSync(await (await download).path(), "utf8")
      .split("\n")[1]
      ?.split(",") ?? [];
  await page.route(/live\/search/, (route) => sleep(500).then(() => route.continue()));
  await paste(page, " 4711 ");
  await page.waitForURL(/#\/jobs\/4711$/);
  await paste(page, row[6] ?? "");
  await page.waitForURL(new RegExp(`#/nodes/${row[0]}$`));
});

it("reports a failed search, and does not reuse an earlier response", async () => {
  const page = await openNodes();
  const json = { hits: [], truncated: false, incomplete: false };
  await page.route(/live\/search/, (route) => route.fulfill({ json }), { times: 1 });
  await paste(page, "pretrain");
  await page.waitForURL(/#\/events/);
  await page.route(/live\/search/, (route) => route.abort());
  await paste(page, "pretrain");
  await page.getByText("Failed to search jobs").waitFor();
  expect(await page.getByRole("listbox").getByRole("option").count()).toBe(0);
});

it("opens the best result when Enter follows the response", async () => {
  const page = await openNodes();
  await page.getByLabel("Search nodes, jobs").fill("4711");
  await page.getByRole("option", { name: "job 4711" }).first().waitFor();
  await page.getByText("Searching…").waitFor({ state: "hidden" });
  await page.keyboard.press("Enter");
  await page.waitForURL(/#\/jobs\/4711$/, { timeout: 500 });
});
