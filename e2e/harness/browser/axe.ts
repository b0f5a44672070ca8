import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Browser, Page } from "playwright-core";
import { openPage } from "./browser.ts";

type Look = readonly [colorScheme: "light" | "dark", width: number];
export const looks: readonly Look[] = [
  ["light", 1280],
  ["dark", 390],
];

/** Opens a page that axe can look at. */
export async function openForAxe(browser: Browser, url: string, [colorScheme, width]: Look): Promise<Page> {
  const viewport = { width, height: 900 };
  const { page } = await openPage(browser, url, { colorScheme, viewport, bypassCSP: true });
  await addAxe(page);
  return page;
}

/** To a page that was opened with `bypassCSP`. */
export async function addAxe(page: Page): Promise<void> {
  await page.evaluate(readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8"));
}

/** What axe finds, and by how many pixels the page is too wide. */
export async function findFaults(page: Page): Promise<{ violations: readonly string[][]; wide: unknown }> {
  const found = (await page.evaluate("axe.run()")) as {
    violations: { id: string; nodes: { html: string }[] }[];
  };
  const violations = found.violations.map(({ id, nodes }) => [id, ...nodes.map(({ html }) => html)]);
  return { violations, wide: await page.evaluate("document.documentElement.scrollWidth - innerWidth") };
}
