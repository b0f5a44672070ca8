import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";

/** Starts the Chromium on PATH. @throws Error where there is none */
export async function startBrowser(): Promise<Browser> {
  const executablePath = process.env.PATH?.split(":")
    .map((directory) => join(directory, "chromium"))
    .find(existsSync);
  if (executablePath === undefined)
    throw new Error(
      "chromium is not on PATH. Install it with: sudo bash scripts/install-programs.sh chromium",
    );
  return await chromium.launch({ executablePath });
}

/** Closes all pages. After a failed test, it first logs their content, since CI keeps only the log. */
export async function closePages(browser: Browser, testState: string | undefined): Promise<void> {
  if (testState === "fail")
    for (const page of browser.contexts().flatMap((context) => context.pages()))
      console.error(
        `${page.url()}\n${await page.locator("body").ariaSnapshot().catch(String)}`.slice(0, 5000),
      );
  await Promise.all(browser.contexts().map((context) => context.close()));
}

/** A page that remembers what went wrong in it, and what it asked for. */
export interface WatchedPage {
  readonly page: Page;
  /** Errors and warnings of the console, and what no code caught. */
  readonly complaints: string[];
  /** Where it asked for something. */
  readonly origins: Set<string>;
}

export async function openPage(
  browser: Browser,
  url: string,
  options: BrowserContextOptions = {},
): Promise<WatchedPage> {
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 }, ...options });
  const complaints: string[] = [];
  const origins = new Set<string>();
  page.on("console", (message) => {
    if (message.type() === "error" || message.type() === "warning") complaints.push(message.text());
  });
  page.on("pageerror", (error) => complaints.push(error.message));
  page.on("request", (request) => origins.add(new URL(request.url()).origin));
  await page.goto(url);
  return { page, complaints, origins };
}
