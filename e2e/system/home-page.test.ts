import { TrainingHost } from "@ringrift/local/training-host";
import { TrainingRun } from "@ringrift/local/training-run";
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { type Sink, startSink } from "../harness/alerts/sink.ts";
import { findFaults, openForAxe } from "../harness/browser/axe.ts";
import { closePages, openPage, startBrowser } from "../harness/browser/browser.ts";
import { type Cluster, startCluster } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";

const long = { timeout: 120_000 };
const widths = [
  ["light", 1366],
  ["dark", 768],
  ["light", 320],
] as const;

let browser: Browser;
let cluster: Cluster;
let url = "";
const hosts: TrainingHost[] = [];

beforeAll(async () => {
  browser = await startBrowser();
});
afterEach(async ({ task }) => {
  await closePages(browser, task.result?.state);
});
afterAll(async () => {
  await browser?.close();
});

/** A cluster of so many nodes, each with two jobs and a free GPU, for the tests of one block. */
function withNodes(agents: number, run?: TrainingRun): void {
  beforeAll(async () => {
    hosts.length = 0;
    const jobs = [
      { id: 88_121, name: "llama-sft", ...(run === undefined ? {} : { run }) },
      { id: 88_122, name: "eval" },
    ];
    cluster = await startCluster({
      servers: 1,
      agents,
      agentEnv: { RINGRIFT_HEALTH_CHECK_INTERVAL: "5" },
      hostOf: (name, folder) => {
        const host = new TrainingHost(folder, { name, jobs, freeGpus: 1 });
        hosts.push(host);
        return host;
      },
    });
    url = cluster.servers[0]?.url ?? "";
    await waitFor("the server", async () => ((await fetch(`${url}/ready`)).ok ? true : null));
  });
  afterAll(() => cluster?.stop());
}

const title = (page: Page, name: string | RegExp): Promise<void> =>
  page.getByRole("heading", { level: 1, name }).waitFor(long);
const gpuRow = (page: Page, number: number): Locator =>
  page.getByRole("row").filter({ has: page.getByRole("rowheader", { name: `GPU ${number}` }) });
// biome-ignore lint/performance/useDomNodeTextContent: it is what people see.
const textOf = async (part: Locator): Promise<string> => (await part.innerText()).replace(/\s+/g, " ");

/** Axe finds nothing, nothing reaches out of the screen, and on a phone a thumb hits each button. */
async function expectUsable(page: Page, width: number): Promise<void> {
  const found = await page.evaluate(`[...document.querySelectorAll("main *, nav *")]
    .filter((each) => each.checkVisibility() && !each.closest("svg, .hidden, [aria-hidden]"))
    .filter((each) => {
      const { right, height } = each.getBoundingClientRect();
      return right > innerWidth || (${width} <= 720 && each.matches("button, .button") && height < 44);
    })
    .map((each) => each.outerHTML.slice(0, 100))`);
  expect({ ...(await findFaults(page)), found }).toEqual({ violations: [], wide: 0, found: [] });
}

describe("the page of one node with GPUs", () => {
  const run = new TrainingRun(4);
  let sink: Sink;
  withNodes(1, run);
  afterAll(() => sink?.close());

  it("has a row for each GPU with its last minutes and whose work it is, and the node's own values", async () => {
    const { page, complaints } = await openPage(browser, url);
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
    const { page } = await openPage(browser, url);
    const steps = page.getByRole("region", { name: "Next steps" });
    await steps.getByText("2 of 4 done").waitFor(long);
    await steps.getByText("Add a node").press("Enter");
    await steps.getByText(/^ringrift start --host/).waitFor();
    await steps.getByRole("button", { name: "Skip this step" }).press("Enter");
    await page.reload();
    await steps.getByText("3 of 4 done").waitFor();
  });

  it("shows a lost GPU without values, what it costs, what to do, and that nobody got a message", async () => {
    const { page } = await openPage(browser, url);
    await title(page, "7 of 8 GPUs are in use");
    hosts[0]?.list([2], false);
    hosts[0]?.log("NVRM: Xid (PCI:0000:12:00): 79, pid=10016, name=python3, GPU has fallen off the bus.");
    run.holdUp(2);
    await title(page, "GPU 2 is lost");
    await gpuRow(page, 2).getByText("Lost").waitFor();
    expect(await textOf(gpuRow(page, 2))).toMatch(/^GPU 2 ■ Lost .+ ago\. No data since \d\d:\d\d$/);
    await title(page, "GPU 2 is lost, and a job is stuck");
    await page.getByText("No notification was delivered for this fault.").waitFor(long);
    expect(await textOf(page.getByRole("article"))).toMatch(
      /fell off the bus.*llama-sft \(ada\) has been stuck since .*Drain the node\. scontrol update.*Reboot agent-1\. This also terminates job/,
    );
    expect(await page.title()).toMatch(/^GPU 2 is lost/);
    expect(await page.locator("link[rel=icon]").getAttribute("href")).toContain("d93a2f");
  });

  it("has the fault on the node's curves, which the keyboard reads, for an hour and for 30 days", async () => {
    const { page, complaints } = await openPage(browser, `${url}/#/nodes/agent-1`);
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

  it.each(widths)("can be used, %s and %i pixels wide", async (...look) => {
    const page = await openForAxe(browser, url, look);
    await title(page, "GPU 2 is lost");
    await expectUsable(page, look[1]);
    await page.getByRole("link", { name: "Details for agent-1" }).click();
    await page.getByRole("heading", { name: "Checks", exact: true }).click();
    await page.getByRole("heading", { name: "Events" }).click();
    await page.getByRole("region", { name: "Table of events" }).waitFor();
    await expectUsable(page, look[1]);
  });

  it("says who got a message once there is a receiver", async () => {
    sink = await startSink();
    const { page } = await openPage(browser, url);
    await page.getByRole("link", { name: "Configure notifications" }).click();
    await page.getByRole("textbox", { name: "Webhook URL" }).fill(sink.url);
    await page.keyboard.press("Enter");
    await title(page, "Slack is receiving notifications");
    await page.getByRole("link", { name: "Overview" }).click();
    await page.getByText(/^Notified: slack .+ ago\.$/).waitFor(long);
    expect(await page.getByText("No notification was delivered").count()).toBe(0);
  });

  it("stands still with its last values while the server is away, and can still be read", async () => {
    const page = await openForAxe(browser, url, ["light", 320]);
    await gpuRow(page, 0).locator(".tape path.area[d^=M]").waitFor();
    await cluster.servers[0]?.program.kill("SIGKILL");
    await page.getByText(/^no data for \d+ s$/).waitFor();
    const tape = (): Promise<string | null> => gpuRow(page, 0).locator(".tape path.area").getAttribute("d");
    const before = await tape();
    await page.getByText(/^no data for (1[2-9]|[2-9]\d) s$/).waitFor();
    expect([await tape(), await page.title()]).toEqual([before, "No data · ringrift"]);
    await expectUsable(page, 320);
  });
});

describe("the page of three nodes", () => {
  withNodes(3);

  it("has a card for each node, with its GPUs and their work", async () => {
    const { page } = await openPage(browser, url);
    await title(page, "21 of 24 GPUs are in use");
    const card = page.getByRole("region", { name: "agent-2" });
    expect(await card.getByRole("listitem").count()).toBe(8);
    expect(await textOf(card)).toMatch(
      /8 × H100.*CPU.*llama-sft ada .*also on agent-1, agent-3.*eval .*Free$/,
    );
  });

  it("gives each of many faults its advice, and shows no values of a node that does not answer", async () => {
    const { page } = await openPage(browser, url);
    await title(page, "21 of 24 GPUs are in use");
    hosts[1]?.begin("many");
    void cluster.agents[2]?.program.kill("SIGSTOP");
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
    const page = await openForAxe(browser, url, look);
    await title(page, /need/);
    await expectUsable(page, look[1]);
    for (const id of ["agent-2", "agent-3"]) {
      await page.evaluate(`location.hash = "#/nodes/${id}"`);
      await title(page, `${id}:`);
      await expectUsable(page, look[1]);
    }
  });
});
