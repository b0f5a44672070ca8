// Takes the screenshots of the README and the manual from the demo.
import { fileURLToPath } from "node:url";
import { openPage, startBrowser } from "@ringrift/e2e/browser";
import { startProgram, waitFor } from "@ringrift/e2e/program";

type Page = Awaited<ReturnType<typeof openPage>>["page"];

const dashboard = "http://127.0.0.1:8890/";

async function save(page: Page, name: string, height: number): Promise<void> {
  const path = fileURLToPath(new URL(`../docs/images/${name}`, import.meta.url));
  await page.setViewportSize({ width: 1366, height });
  await page.waitForTimeout(1000);
  await page.screenshot({ path });
  console.log(`wrote ${path}`);
}

async function inScene(scene: string, takeScreenshots: (page: Page) => Promise<void>): Promise<void> {
  // The bundle, because a checkout's launcher would put its own path into the suggested commands.
  const demo = startProgram("cli", ["demo", "--scene", scene], {});
  const browser = await startBrowser();
  try {
    await waitFor("the scene", async () => (demo.output().includes(`[${scene}]`) ? true : null), demo.output);
    await takeScreenshots(
      (await openPage(browser, dashboard, { viewport: { width: 1366, height: 880 } })).page,
    );
  } finally {
    await browser.close();
    await demo.kill("SIGINT");
  }
}

await inScene("gpu", async (page) => {
  await page.getByRole("article").filter({ hasText: "fell off the bus" }).waitFor();
  // The chart, the events and the jobs' progress arrive later than the alert.
  await page.locator(".usable svg").waitFor();
  await page
    .locator(".lately li")
    .filter({ hasText: /gpu-03.*fell off/ })
    .first()
    .waitFor();
  await page.getByRole("row").filter({ hasText: "from log", hasNotText: "unknown" }).nth(1).waitFor();
  await save(page, "live-page.png", 880);
  await page.goto(`${dashboard}#/nodes/gpu-03`);
  await page.getByRole("button", { name: "Acknowledge" }).first().waitFor();
  await save(page, "node-page.png", 840);
  await page.goto(`${dashboard}#/usage/reliability`);
  await page.getByRole("table").first().waitFor();
  await save(page, "reliability.png", 840);
});

await inScene("hang", async (page) => {
  await page.goto(`${dashboard}#/jobs/88121`);
  await page.getByRole("heading", { name: /^Stuck for .+ rank 37/ }).waitFor({ timeout: 180_000 });
  await page.getByRole("button", { name: "Acknowledge" }).waitFor();
  await save(page, "stuck-job.png", 840);
});
