import { TrainingHost } from "@ringrift/local/training-host";
import { TrainingRun } from "@ringrift/local/training-run";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findFaults, looks, openForAxe } from "../src/axe.ts";
import { openPage, startBrowser } from "../src/browser.ts";
import { type Cluster, startCluster } from "../src/cluster.ts";
import { waitFor } from "../src/program.ts";

const gpus = 4;
const stuck = /Stuck for .+: rank 6 waits for its data$/;

let browser: Browser;
let cluster: Cluster;
let url = "";

beforeAll(async () => {
  const run = new TrainingRun(2 * gpus);
  run.holdUp(6, 90);
  browser = await startBrowser();
  cluster = await startCluster({
    servers: 1,
    agents: 2,
    hostOf: (id, folder) => {
      const firstRank = id === "agent-1" ? 0 : gpus;
      return new TrainingHost(folder, {
        name: id,
        gpus,
        jobs: [{ id: 4711, name: "llama-sft", run, firstRank }],
      });
    },
  });
  url = cluster.servers[0]?.url ?? "";
  await waitFor("the server", async () => ((await fetch(`${url}/ready`)).status === 200 ? true : null));
});
afterAll(async () => {
  await browser?.close();
  await cluster?.stop();
});

/** Goes on with the Tab key until something of this text has the focus. */
async function tabTo(page: Page, text: string): Promise<void> {
  for (let presses = 0; presses < 60; presses += 1) {
    await page.keyboard.press("Tab");
    if ((await page.evaluate("document.activeElement.textContent")) === text) return;
  }
  throw new Error(`the Tab key does not reach "${text}"`);
}

describe("a job of which one rank gets no data", () => {
  it("is reached from the first screen with the keyboard alone, with its rank and what to do", async () => {
    const permissions = ["clipboard-read", "clipboard-write"];
    const { page, complaints } = await openPage(browser, url, { permissions });
    await page.getByRole("heading", { name: "1 job is stuck" }).waitFor({ timeout: 30_000 });
    await tabTo(page, "Open the job");
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { name: stuck }).waitFor();
    await page.getByText("7 ranks wait").waitFor();
    await page.getByRole("row", { name: /rank 6 agent-2 loading data/ }).waitFor();
    await tabTo(page, "Copy");
    await page.keyboard.press("Enter");
    expect(await page.evaluate("navigator.clipboard.readText()")).toMatch(/^py-spy dump .*--pid \d+$/);
    await tabTo(page, "agent-2");
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { name: "agent-2" }).waitFor();
    expect(complaints).toEqual([]);
  });

  it.each(looks)("has a page without a fault that axe finds, %s and %i pixels wide", async (...look) => {
    const page = await openForAxe(browser, `${url}/#/jobs/4711`, look);
    await page.getByRole("heading", { name: stuck }).waitFor();
    expect(await findFaults(page)).toEqual({ violations: [], wide: 0 });
  });
});
