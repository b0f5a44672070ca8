import { TrainingRun } from "@ringrift/local/training-run";
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { openForAxe } from "../harness/browser/axe.ts";
import { closePages, openPage, startBrowser } from "../harness/browser/browser.ts";
import { expectUsable, long, loseGpu, textOf, title, withNodes } from "../harness/browser/home-page.ts";

const widths = [
  ["light", 1366],
  ["dark", 768],
  ["light", 320],
] as const;

let browser: Browser;

beforeAll(async () => {
  browser = await startBrowser();
});
afterEach(async ({ task }) => {
  await closePages(browser, task.result?.state);
});
afterAll(async () => {
  await browser?.close();
});

describe("the page of one node with a lost GPU", () => {
  const run = new TrainingRun(4);
  const site = withNodes(1, run);
  beforeAll(async () => {
    const { page } = await openPage(browser, site.url);
    await title(page, "7 of 8 GPUs are in use");
    await page
      .getByRole("rowgroup")
      .filter({ hasText: /step18,\d{3}/ })
      .waitFor(long);
    loseGpu(site, run);
    await title(page, "GPU 2 is lost, and a job is stuck");
  });

  it.each(widths)("can be used, %s and %i pixels wide", async (...look) => {
    const page = await openForAxe(browser, site.url, look);
    await title(page, "GPU 2 is lost");
    await expectUsable(page, look[1]);
    await page.getByRole("link", { name: "Details for agent-1" }).click();
    await page.getByRole("heading", { name: "Checks", exact: true }).click();
    await page.getByRole("heading", { name: "Events" }).click();
    await page.getByRole("region", { name: "Table of events" }).waitFor();
    await expectUsable(page, look[1]);
  });
});

describe("the page of three nodes", () => {
  const site = withNodes(3);

  it("has a card for each node, with its GPUs and their work", async () => {
    const { page } = await openPage(browser, site.url);
    await title(page, "21 of 24 GPUs are in use");
    const card = page.getByRole("region", { name: "agent-2" });
    expect(await card.getByRole("listitem").count()).toBe(8);
    expect(await textOf(card)).toMatch(
      /8 × H100.*CPU.*llama-sft ada .*also on agent-1, agent-3.*eval .*Free$/,
    );
  });

  it("gives each of many faults its advice, and shows no values of a node that does not answer", async () => {
    const { page } = await openPage(browser, site.url);
    await title(page, "21 of 24 GPUs are in use");
    site.hosts[1]?.begin("many");
    void site.cluster?.agents[2]?.program.kill("SIGSTOP");
    const silent = page.getByRole("region", { name: "agent-3" });
    await silent.getByText(/^no data since/).waitFor(long);
    expect(await textOf(silent)).toMatch(/(no data.*){9}Workload unknown$/);
    expect(await textOf(silent)).not.toMatch(/\d ?(%|W|°C)/);
    const row = page.getByRole("article").filter({ hasText: "agent-2" });
    await row
      .filter({ hasText: /Check the cable/ })
      .filter({ hasText: /Check (the )?fans/ })
      .waitFor(long);
  });

  it.each(widths)("can be used, %s and %i pixels wide", async (...look) => {
    const page = await openForAxe(browser, site.url, look);
    await title(page, /need/);
    await expectUsable(page, look[1]);
    for (const id of ["agent-2", "agent-3"]) {
      await page.evaluate(`location.hash = "#/nodes/${id}"`);
      await title(page, `${id}:`);
      await expectUsable(page, look[1]);
    }
  });
});
