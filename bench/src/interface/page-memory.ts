import { openPage, startBrowser } from "@ringrift/e2e/browser";
import { startLargeFleet } from "@ringrift/e2e/large-fleet";
import type { Browser } from "playwright-core";
import type { Figure } from "../figure.ts";

/** Of the stream: the server sends one each second. */
const [warmTurns, hourTurns] = [600, 3600];

/**
 * Takes twelve turns of the real stream, and then gives them to the page again and again, each a second later than the one before,
 * as fast as it draws. `window.play(turns)` goes on for so many.
 */
const replay = `{
  const real = fetch;
  let stream, turns, played = 0;
  const send = (text) => stream.enqueue(new TextEncoder().encode(text));
  window.ready = new Promise((resolve) => {
    window.fetch = async (url, options) => {
      if (!String(url).includes("v1/live?")) return real(url, options);
      return new Response(new ReadableStream({ start: async (controller) => {
        stream = controller;
        const reader = (await real(url)).body.pipeThrough(new TextDecoderStream()).getReader();
        for (let text = ""; (turns?.length ?? 0) < 14; turns = text.split(/event: time\\ndata: .*\\n\\n/)) {
          const { value } = await reader.read();
          text += value;
          send(value);
        }
        await reader.cancel();
        turns = turns.slice(1, 13);
        send("\\n\\n");
        setInterval(() => send(": waits\\n\\n"), 500);
        resolve();
      } }));
    };
  });
  window.play = async (count) => {
    for (const end = played + count; played < end; played += 1) {
      send(turns[played % turns.length] + "event: time\\ndata: " + (Date.now() / 1000 + played) + "\\n\\n");
      do await new Promise(requestAnimationFrame);
      while (stream.desiredSize < 1);
    }
    await new Promise((resolve) => setTimeout(resolve, 1000));
  };
}`;

/** By how much the page's memory grows in an hour of updates, after ten minutes of them. */
export async function run(): Promise<Figure[]> {
  const browser = await startBrowser();
  const fleet = await startLargeFleet(10_000);
  try {
    return [await memoryGrowth(browser, fleet.url)];
  } finally {
    await browser.close();
    await fleet.close();
  }
}

async function memoryGrowth(browser: Browser, url: string): Promise<Figure> {
  const { page } = await openPage(browser, "about:blank");
  await page.addInitScript(replay);
  await page.goto(url);
  await page.evaluate("window.ready");
  const tools = await page.context().newCDPSession(page);
  const after = async (turns: number): Promise<{ megabytes: number; elements: number }> => {
    await page.evaluate(`window.play(${turns})`);
    await tools.send("HeapProfiler.collectGarbage");
    const { usedSize } = await tools.send("Runtime.getHeapUsage");
    return { megabytes: usedSize / 1e6, elements: (await tools.send("Memory.getDOMCounters")).nodes };
  };
  const [first, last] = [await after(warmTurns), await after(hourTurns)];
  await page.context().close();
  return {
    name: "page_10000_nodes_hour_growth_mb",
    unit: "MB",
    value: last.megabytes - first.megabytes,
    note: `from ${first.megabytes.toFixed(1)} MB; DOM nodes ${first.elements} and ${last.elements}; an hour of updates, accelerated`,
  };
}
