// Takes the screenshots of the README and the manual from the demo: a lost GPU and a stuck job.
import { fileURLToPath } from "node:url";
import { openPage, startBrowser } from "@ringrift/e2e/browser";
import { startProgram, waitFor } from "@ringrift/e2e/program";

type Page = Awaited<ReturnType<typeof openPage>>["page"];

async function save(page: Page, name: string): Promise<void> {
  const path = fileURLToPath(new URL(`../docs/images/${name}`, import.meta.url));
  await page.screenshot({ path });
  console.log(`wrote ${path}`);
}

// The bundle, because a checkout's launcher would put its own path into the suggested commands.
const demo = startProgram("cli", ["demo"], {});
const browser = await startBrowser();
try {
  await waitFor(
    "the demo to show a fault",
    async () => (demo.output().includes("falls off the bus") ? true : null),
    demo.output,
  );
  const { page } = await openPage(browser, "http://127.0.0.1:8890/", {
    viewport: { width: 1366, height: 880 },
  });
  await page.getByRole("article").filter({ hasText: "fell off the bus" }).waitFor();
  // Until the curve, the map and the events are there as well.
  await page.locator(".usable svg").waitFor();
  await page
    .locator(".lately li")
    .filter({ hasText: /gpu-03.*fell off/ })
    .first()
    .waitFor();
  const logged = page.getByRole("row").filter({ hasText: "from log", hasNotText: "unknown" });
  await logged.nth(1).waitFor();
  await save(page, "live-page.png");
  await page.setViewportSize({ width: 1366, height: 840 });
  await page.goto("http://127.0.0.1:8890/#/jobs/88121");
  await page.getByRole("heading", { name: /^Stuck for .+ rank 37/ }).waitFor({ timeout: 720_000 });
  await page.getByRole("button", { name: "Acknowledge" }).waitFor();
  await save(page, "stuck-job.png");
} finally {
  await browser.close();
  await demo.kill("SIGINT");
}
