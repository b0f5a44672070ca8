import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { findFaults, looks, openForAxe } from "../harness/browser/axe.ts";
import { openPage, startBrowser } from "../harness/browser/browser.ts";
import { type Cluster, startCluster } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";

const phone = { viewport: { width: 390, height: 800 } };
let browser: Browser;
let cluster: Cluster;
let url = "";

beforeAll(async () => {
  [browser, cluster] = await Promise.all([startBrowser(), startCluster({ servers: 1, agents: 0 })]);
  url = cluster.servers[0]?.url ?? "";
  await waitFor("the server", async () => (await cluster.servers[0]?.status()) ?? null);
});
afterAll(async () => {
  await browser?.close();
  await cluster?.stop();
});

it.each([
  "manual",
  "manual?q=drain",
  "manual/about",
  "manual/training",
  "manual/settings",
  "runbooks",
  "runbooks/gpu_lost",
  "runbooks/none",
  "docs",
])("/%s has no fault for axe and fits the screen, light and dark", async (path) => {
  for (const look of looks) {
    const page = await openForAxe(browser, `${url}/${path}`, look);
    expect(await findFaults(page)).toEqual({ violations: [], wide: 0 });
    await page.close();
  }
});

it("searches from any page", async () => {
  const { page, complaints } = await openPage(browser, `${url}/manual/install`, phone);
  await page.getByRole("searchbox").fill("rollback");
  await page.getByRole("button", { name: "Search" }).click();
  await page.getByRole("link", { name: "Upgrades › Rollback", exact: true }).click();
  await page.waitForURL(`${url}/manual/upgrades#rollback`);
  expect(complaints).toEqual([]);
});

it("opens another page from the list beside the text", async () => {
  const { page } = await openPage(browser, `${url}/manual/alerts`, {
    viewport: { width: 1366, height: 800 },
  });
  const list = page.getByRole("navigation", { name: "Contents" });
  await list.getByText("Job owners").click();
  await list.getByRole("link", { name: "Failed jobs" }).click();
  await page.waitForURL(`${url}/manual/job-failures`);
});

it("leads on a phone from a runbook to the manual, its picture and the live page, without internet", async () => {
  const { page, complaints, origins } = await openPage(browser, `${url}/runbooks/gpu_lost`, phone);
  const advice = await page.getByRole("heading", { name: "Recommended action" }).boundingBox();
  expect(advice?.y).toBeLessThan(phone.viewport.height);
  await page.getByRole("link", { name: "Draining, repair and automation" }).click();
  await page.waitForURL(`${url}/manual/recovery`);
  await page.getByRole("contentinfo").getByRole("link", { name: "Manual" }).click();
  await page.getByRole("link", { name: "About RingRift Health" }).click();
  await page.waitForURL(`${url}/manual/about`);
  expect(await page.evaluate("document.images[0].naturalWidth")).toBeGreaterThan(0);
  expect(complaints).toEqual([]);
  await page.getByRole("banner").getByRole("link", { name: "Dashboard" }).click();
  await page.waitForURL(`${url}/`);
  expect([...origins]).toEqual([url]);
});
