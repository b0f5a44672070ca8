// Takes the picture of the page for the README from the demo, while a node needs a person.
import { fileURLToPath } from "node:url";
import { openPage, startBrowser } from "@ringrift/e2e/browser";
import { startCommand, waitFor } from "@ringrift/e2e/program";

const demo = startCommand(
  process.execPath,
  [fileURLToPath(new URL("ringrift.ts", import.meta.url)), "demo"],
  {},
);
const browser = await startBrowser();
try {
  await waitFor(
    "the demo to show a fault",
    async () => (demo.output().includes("falls off the bus") ? true : null),
    demo.output,
  );
  const { page } = await openPage(browser, "http://127.0.0.1:8890/", {
    viewport: { width: 1366, height: 800 },
  });
  await page.getByRole("article").filter({ hasText: "fell off the bus" }).waitFor();
  // Until the curve, the map and the events are there as well.
  await page.locator(".usable svg").waitFor();
  await page
    .locator(".lately li")
    .filter({ hasText: /gpu-03.*fell off/ })
    .waitFor();
  const path = fileURLToPath(new URL("../docs/live-page.png", import.meta.url));
  await page.screenshot({ path });
  console.log(`wrote ${path}`);
} finally {
  await browser.close();
  await demo.kill("SIGINT");
}
