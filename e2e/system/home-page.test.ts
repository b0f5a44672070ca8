import { TrainingRun } from "@ringrift/local/training-run";
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { type Sink, startSink } from "../harness/alerts/sink.ts";
import { openForAxe } from "../harness/browser/axe.ts";
import { closePages, openPage, startBrowser } from "../harness/browser/browser.ts";
import { expectUsable, long, loseGpu, textOf, title, withNodes } from "../harness/browser/home-page.ts";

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

const gpuRow = (page: Page, number: number): Locator =>
  page.getByRole("row").filter({ has: page.getByRole("rowheader", { name: `GPU ${number}` }) });

describe("the page of one node with GPUs", () => {
  const run = new TrainingRun(4);
  let sink: Sink;
  const site = withNodes(1, run);
  afterAll(() => sink?.close());

  it("has a row for each GPU with its last minutes and whose work it is, and the node's own values", async () => {
    const { page, complaints } = await openPage(browser, site.url);
    await title(page, "7 of 8 GPUs are in use");
    expect(await textOf(gpuRow(page, 0))).toMatch(/\d+% 21 GiB 57 °C 702 W$/);
    await gpuRow(page, 0).locator(".tape path.area[d^=M]").waitFor();
    const groups = page.getByRole("rowgroup");
    await groups.filter({ hasText: /llama-sft ada · Slurm job 88121.*step18,\d{3}.*GPU 0.*GPU 3/ }).waitFor();
    await groups.filter({ hasText: /^eval .*GPU 4.*GPU 6/ }).waitFor();
    await groups.filter({ hasText: /^FreeGPU 7/ }).waitFor();
    const own = /CPU\d+% of 192 cores.*Memory\d+% of 2,048 GiB.*Disk I\/O[\d.]+ MB\/s.*Network[\d,.]+ Gb\/s/;
    await page.locator(".figures").filter({ hasText: own }).waitFor(long);
    expect(await page.getByRole("navigation").textContent()).not.toMatch(/Pipeline|Daemons/);
    expect(complaints).toEqual([]);
  });

  it("keeps a next step until it is done or skipped", async () => {
    const { page } = await openPage(browser, site.url);
    const steps = page.getByRole("region", { name: "Next steps" });
    await steps.getByText("2 of 4 done").waitFor(long);
    await steps.getByText("Add a node").press("Enter");
    await steps.getByText(/^ringrift start --host/).waitFor();
    await steps.getByRole("button", { name: "Skip this step" }).press("Enter");
    await page.reload();
    await steps.getByText("3 of 4 done").waitFor();
  });

  it("shows a lost GPU without values, what it costs, what to do, and that nobody got a message", async () => {
    const { page } = await openPage(browser, site.url);
    await title(page, "7 of 8 GPUs are in use");
    loseGpu(site, run);
    await title(page, "GPU 2 is lost");
    await gpuRow(page, 2).getByText("Lost").waitFor();
    expect(await textOf(gpuRow(page, 2))).toMatch(/^GPU 2 ■ Lost .+ ago\. No data since \d\d:\d\d$/);
    await title(page, "GPU 2 is lost, and a job is stuck");
    await page.getByText("No notification was delivered for this fault.").waitFor(long);
    expect(await textOf(page.getByRole("article"))).toMatch(
      /fell off the bus.*llama-sft \(ada\) has been stuck since .*Drain the node\. scontrol update.*Reboot the node\. This also terminates job/,
    );
    expect(await page.title()).toMatch(/^GPU 2 is lost/);
    expect(await page.locator("link[rel=icon]").getAttribute("href")).toContain("d93a2f");
  });

  it("has the fault on the node's curves, which the keyboard reads, for an hour and for 30 days", async () => {
    const { page, complaints } = await openPage(browser, `${site.url}/#/nodes/agent-1`);
    await title(page, "agent-1: GPU 2 is lost");
    await page.getByText("ssh agent-1 sudo systemctl reboot").waitFor();
    const curves = page.getByRole("region", { name: "Metrics and faults" });
    const pointer = curves.getByRole("slider");
    for (const span of ["1 hour", "30 days"]) {
      await curves.getByLabel(span).check();
      // A long range refreshes only every 5 minutes, so it is selected again until every series has been stored.
      const countLines = async (): Promise<number> => {
        const count = await curves.locator(".lane path.line[d^=M]").count();
        if (count < 7) for (const each of ["7 days", span]) await curves.getByLabel(each).check();
        return count;
      };
      await expect.poll(countLines, { interval: 3000, ...long }).toBeGreaterThanOrEqual(7);
      await curves
        .getByRole("listitem")
        .filter({ hasText: /GPU 2 .*fell off the bus.*ongoing/ })
        .waitFor();
      expect(await curves.locator(".lines .critical").count()).toBe(1);
    }
    expect(await pointer.getAttribute("aria-valuetext")).toMatch(
      /^now: GPU utilization \d+%, Max GPU temp \d+ °C/,
    );
    await pointer.press("Home");
    expect(await pointer.getAttribute("aria-valuetext")).toMatch(/: GPU utilization unknown/);
    expect(complaints).toEqual([]);
  });

  it("says who got a message once there is a receiver", async () => {
    sink = await startSink();
    const { page } = await openPage(browser, site.url);
    await page.getByRole("link", { name: "Configure notifications" }).click();
    await page.getByRole("textbox", { name: "Webhook URL" }).fill(sink.url);
    await page.keyboard.press("Enter");
    await title(page, "Slack is receiving notifications");
    await page.getByRole("link", { name: "Overview" }).click();
    await page.getByText(/^Notified: slack .+ ago\.$/).waitFor(long);
    expect(await page.getByText("No notification was delivered").count()).toBe(0);
  });

  it("stands still with its last values while the server is away, and can still be read", async () => {
    const page = await openForAxe(browser, site.url, ["light", 320]);
    await gpuRow(page, 0).locator(".tape path.area[d^=M]").waitFor();
    await site.cluster?.servers[0]?.program.kill("SIGKILL");
    await page.getByText(/^no data for \d+ s$/).waitFor();
    const tape = (): Promise<string | null> => gpuRow(page, 0).locator(".tape path.area").getAttribute("d");
    const before = await tape();
    await page.getByText(/^no data for (1[2-9]|[2-9]\d) s$/).waitFor();
    expect([await tape(), await page.title()]).toEqual([before, "No data · ringrift"]);
    await expectUsable(page, 320);
  });
});
