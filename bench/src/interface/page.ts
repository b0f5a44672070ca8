import { gzipSync } from "node:zlib";
import { openPage, startBrowser } from "@ringrift/e2e/browser";
import { type LargeFleet, startLargeFleet } from "@ringrift/e2e/large-fleet";
import type { Browser, Page } from "playwright-core";
import { type Figure, median } from "../figure.ts";
import { sleep } from "../timed.ts";

const loads = 7;
const alerts = 9;
const frameRuns = 5;
const gpusOfEach = 8;

/** What people wait for: the first screen, a new fault, and a map of ten thousand nodes that moves. */
export async function run(): Promise<Figure[]> {
  const browser = await startBrowser();
  try {
    const thousand = await startLargeFleet(1_000);
    const figures = [
      await firstLoad(thousand),
      await firstContent(browser, thousand),
      await newAlert(browser, thousand),
    ];
    await thousand.close();
    const tenThousand = await startLargeFleet(10_000);
    figures.push(...(await longestFrames(browser, tenThousand)));
    await tenThousand.close();
    return figures;
  } finally {
    await browser.close();
  }
}

async function firstLoad({ url }: LargeFleet): Promise<Figure> {
  const html = await (await fetch(url)).text();
  return {
    name: "page_first_load_kb",
    unit: "kB",
    value: gzipSync(html, { level: 9 }).length / 1000,
    note: "gzipped, with the charts",
  };
}

async function firstContent(browser: Browser, { url }: LargeFleet): Promise<Figure> {
  const runs: number[] = [];
  for (let load = 0; load < loads; load += 1) {
    const { page } = await openPage(browser, "about:blank");
    const isThere = `document.querySelector(".hero h1") && document.querySelector(".map canvas")`;
    await page.addInitScript(`window.content = ${frameWhere(isThere, "performance.now()")}`);
    await page.goto(url);
    runs.push(((await page.evaluate("window.content")) as number) / 1000);
    await page.context().close();
  }
  return {
    name: "page_1000_nodes_first_content_seconds",
    unit: "s",
    value: median(runs),
    runs,
    note: `${gpusOfEach} GPUs each; until headline and map are painted`,
  };
}

/** From the moment when the server knows of an alert to the frame that shows it. */
async function newAlert(browser: Browser, fleet: LargeFleet): Promise<Figure> {
  const { page } = await openPage(browser, fleet.url);
  await page.locator(".hero h1").waitFor();
  const knownAt = new Map<string, number>();
  fleet.overview.onDecision(() => {
    for (const { summary } of fleet.overview.alerts() ?? [])
      if (!knownAt.has(summary)) knownAt.set(summary, Date.now());
  });
  const runs: number[] = [];
  for (let index = 0; index < alerts; index += 1) {
    await sleep(1_500);
    // Faults that differ only in a number would be one row.
    const summary = `a GPU fell off the bus${" again".repeat(index)}`;
    const isThere = `document.querySelector(".needs")?.textContent.includes(${JSON.stringify(summary)})`;
    const shown = page.evaluate(frameWhere(isThere, "Date.now()"));
    fleet.fail(index, {
      kind: "gpu_lost",
      subject: `gpu:${index}`,
      severity: "critical",
      summary,
      action: "Drain the node, then reboot it.",
      alertAfterSeconds: 0,
      ageSeconds: 0,
    });
    runs.push(((await shown) as number) - (knownAt.get(summary) ?? Number.NaN));
  }
  await page.context().close();
  return { name: "page_alert_painted_ms", unit: "ms", value: median(runs), runs, note: "with 1,000 nodes" };
}

/** A script that gives this value in the frame after the one in which something is there. */
function frameWhere(isThere: string, value: string): string {
  return `new Promise((resolve) => {
    const look = () => requestAnimationFrame(${isThere} ? () => resolve(${value}) : look);
    look();
  })`;
}

async function longestFrames(browser: Browser, { url }: LargeFleet): Promise<Figure[]> {
  const { page } = await openPage(browser, url);
  await page.locator(".map canvas").first().waitFor();
  await sleep(3_000);
  const note = "10,000 nodes, 10% updated per second";
  const acts = {
    scroll: 'document.querySelector(".map").scrollTo(0, (turn * 40) % 6000)',
    colour: `if (turn % 30 === 0) document.querySelectorAll('input[name="colour"]')[(turn / 30) % 4].click()`,
  };
  const figures: Figure[] = [];
  for (const [name, act] of Object.entries(acts)) {
    const runs: number[] = [];
    for (let run = 0; run < frameRuns; run += 1) runs.push(await longestFrame(page, act));
    figures.push({ name: `page_10000_nodes_${name}_frame_ms`, unit: "ms", value: median(runs), runs, note });
  }
  await page.context().close();
  return figures;
}

/** Between two frames, in ten seconds in which each frame does something. */
async function longestFrame(page: Page, act: string): Promise<number> {
  return (await page.evaluate(`(async () => {
    let longest = 0;
    let last = performance.now();
    const end = last + 10000;
    for (let turn = 0; performance.now() < end; turn += 1) {
      await new Promise(requestAnimationFrame);
      const now = performance.now();
      if (turn > 0) longest = Math.max(longest, now - last);
      last = now;
      ${act};
    }
    return longest;
  })()`)) as number;
}
