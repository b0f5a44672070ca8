import { readFileSync } from "node:fs";
import { clusterReliability, clusterUsage, idleJobUsage, sweepArray } from "@ringrift/protocol/test-kit";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { findFaults, looks, openForAxe } from "../harness/browser/axe.ts";
import { closePages, startBrowser } from "../harness/browser/browser.ts";
import { SecretFiles } from "../harness/cluster/api-client.ts";
import { freePort } from "../harness/cluster/ports.ts";
import { killLeftovers, startProgram, waitFor } from "../harness/cluster/program.ts";
import { startNginx } from "../harness/services/nginx.ts";

const secrets = new SecretFiles();
const token = secrets.write("api.token");
const reports = /\/v1\/usage\?/;
let browser: Browser;
/** A server that requires sign-in, behind a proxy with a path prefix. */
let url: string;

beforeAll(async () => {
  const [port, proxyPort] = [await freePort(), await freePort()];
  const server = startProgram(
    "health-server",
    ["--port", `${port}`, "--data-dir", `${secrets.directory}/data`],
    { RINGRIFT_API_TOKEN_FILE: token.file, RINGRIFT_TOKEN_TO_READ: "true" },
  );
  browser = await startBrowser();
  await waitFor(
    "the server",
    async () => server.output().includes("health-server is up") || null,
    server.output,
  );
  await startNginx(
    proxyPort,
    `location /ringrift/ { proxy_pass http://127.0.0.1:${port}/; proxy_set_header Host $http_host; proxy_buffering off; }`,
  );
  url = `http://127.0.0.1:${proxyPort}/ringrift/`;
});
afterEach(({ task }) => closePages(browser, task.result?.state));
afterAll(async () => {
  await browser?.close();
  await killLeftovers();
  secrets.remove();
});

async function signIn(look: (typeof looks)[number] = ["light", 1280]): Promise<Page> {
  const page = await openForAxe(browser, `${url}#/jobs`, look);
  await page.locator("input[type=password]").fill(token.value);
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Jobs", exact: true }).waitFor();
  return page;
}

/** Substitutes a fixed report. All other requests reach the server. */
async function openReport(look?: (typeof looks)[number]): Promise<Page> {
  const page = await signIn(look);
  await page.route(reports, (route, request) =>
    route.fulfill({ json: request.url().includes("job=4711") ? idleJobUsage : clusterUsage }),
  );
  await page.keyboard.press("u");
  await page.getByRole("heading", { name: "Largest losses" }).waitFor();
  return page;
}

it.each(looks)("leads from a loss to a job that only the ledger knows (%s, %i pixels)", async (...look) => {
  const page = await openReport(look);
  for (const name of [
    "Free or allocated 27.5 11.0% 55.00",
    "Node 5 at least 12",
    "Job 1 unknown",
    "<b>shell</b>",
  ])
    await page.getByRole("row", { name }).waitFor();
  await page.getByText("ringrift validate gpu-17").waitFor();
  await page.getByText("first 1 of 4 rows").waitFor();
  expect(await findFaults(page)).toEqual({ violations: [], wide: 0 });
  await page.getByRole("link", { name: "held 16 idle GPUs" }).click();
  await page.getByRole("heading", { name: "held 16 idle GPUs" }).waitFor();
  await page.getByRole("row", { name: "Allocated, idle 40 100%" }).waitFor();
  await page.getByText("Lost work in 1 failure: unknown").waitFor();
  expect(page.url()).toBe(`${url}#/jobs/4711`);
  expect(await findFaults(page)).toEqual({ violations: [], wide: 0 });
});

it("shows each step's values with the keyboard and the pointer", async () => {
  const chart = (await openReport()).getByRole("slider");
  await chart.press("Home");
  await chart.press("ArrowRight");
  await expect.poll(() => chart.textContent()).toMatch(/01:00 to .*No records/s);
  await chart.press("End");
  await expect.poll(() => chart.textContent()).toMatch(/03:30 UTC.*In use60/s);
  await chart.hover({ position: { x: 2, y: 2 } });
  await expect.poll(() => chart.textContent()).toContain("00:00 to");
});

it("keeps the period, grouping and price in the URL", async () => {
  const page = await openReport();
  await page.getByLabel("30 days").check();
  await page.getByRole("radio", { name: "User" }).check();
  const price = page.getByLabel("Price per GPU-hour");
  await price.fill("$3");
  await price.press("Enter");
  await page.getByText('Invalid price "$3"').waitFor();
  await price.fill("3");
  await price.press("Enter");
  await page.waitForURL(`${url}#/usage?since=30d&by=user&price=3`);
  const [request] = await Promise.all([page.waitForRequest(reports), page.reload()]);
  const query = Object.fromEntries(new URL(request.url()).searchParams);
  expect(query).toMatchObject({ by: "user", price: "3" });
  expect((Date.now() / 1000 - Number(query.from)) / 86_400).toBeCloseTo(30);
  expect(await price.inputValue()).toBe("3");
});

it("downloads the server's CSV, but not a proxy's sign-in page", async () => {
  const page = await openReport();
  const button = page.getByRole("region", { name: "GPU-hours by job" }).getByText("Download CSV");
  const [download] = await Promise.all([page.waitForEvent("download"), button.click()]);
  expect(download.suggestedFilename()).toBe("gpu-usage-by-job-2026-11-02T0000Z-to-2026-11-02T0330Z.csv");
  expect(readFileSync(await download.path(), "utf8")).toMatch(/job.*,.*idle/);
  await page.route(/usage\.csv/, (route) => route.fulfill({ contentType: "text/html", body: "Sign in" }));
  await button.click();
  await page.getByText("Failed to download").waitFor();
});

it("is found by search, and explains an empty ledger and an unknown job", async () => {
  const page = await signIn();
  await page.keyboard.type("/cost\n");
  await page.getByText(/No GPU usage/).waitFor();
  expect(await page.getByRole("table").count()).toBe(0);
  await page.goto(`${url}#/jobs/1`);
  await page.getByText(/not found/).waitFor();
});

it("leads from an array's outcomes to a failed task", async () => {
  const page = await signIn();
  await page.route(/past-jobs\?job=7&/, (route) => route.fulfill({ json: { jobs: [], array: sweepArray } }));
  await page.goto(`${url}#/jobs/7`);
  await page.getByRole("heading", { name: "Job array 7: 20 failed, 80 completed" }).waitFor();
  await page.getByText("<b>sweep</b>").waitFor();
  expect(await findFaults(page)).toEqual({ violations: [], wide: 0 });
  await page.getByRole("row", { name: "CUDA out of memory" }).getByRole("link", { name: "7_3" }).click();
  expect(page.url()).toBe(`${url}#/jobs/7_3`);
});

it.each(looks)("shows and prints the reliability report (%s, %i pixels)", async (...look) => {
  const page = await openReport(look);
  await page.getByRole("link", { name: "Reliability" }).click();
  await page.getByText("No GPU usage was recorded in this period.").waitFor();
  await page.route(/reliability\?.*from=1793577600&to=1793836800/, (route) =>
    route.fulfill({ json: clusterReliability }),
  );
  await page.getByLabel("From").fill("2026-11-02");
  await page.getByLabel("Until").fill("2026-11-04");
  for (const text of [
    "Previous: too little data (1 return)",
    "<b>r1</b>",
    "Dotted steps were not monitored.",
  ])
    await page.getByText(text).first().waitFor();
  expect(await findFaults(page)).toEqual({ violations: [], wide: 0 });
  await page.setViewportSize({ width: 720, height: 1000 });
  await page.emulateMedia({ media: "print" });
  expect(await page.locator("nav:visible, button:visible, input:visible").count()).toBe(0);
  expect(await findFaults(page)).toEqual({ violations: [], wide: 0 });
});
