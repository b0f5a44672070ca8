import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { settings } from "@ringrift/config";
import { thresholds } from "@ringrift/protocol/internal";
import { checkList, checkPackages } from "./checks/check-list.ts";
import { readingsOfChecks } from "./checks/readings-of-checks.ts";
import { clusterDashboard } from "./deploy/grafana/cluster.ts";
import { dashboardPage } from "./deploy/grafana/dashboard.ts";
import { gpuDashboard } from "./deploy/grafana/gpu.ts";
import { nodeDashboard } from "./deploy/grafana/node.ts";
import { faultRules } from "./deploy/prometheus-rules.ts";
import type { GeneratedPage } from "./generated-page.ts";
import { apiPage } from "./manual/api-page.ts";
import { checksPage } from "./manual/checks-page.ts";
import { diagnosePage } from "./manual/diagnose-page.ts";
import { faultsPage } from "./manual/faults-page.ts";
import { settingsPage, thresholdsPage } from "./manual/settings-pages.ts";
import { withSourceValues } from "./manual/source-constants.ts";
import { xidPage } from "./manual/xid-page.ts";
import { repositoryRoot } from "./workspace.ts";

/** The first line that differs, as a hint; null when the page is up to date. */
export function staleness(page: GeneratedPage, current: string | null): string | null {
  if (current === page.text) return null;
  if (current === null) return `${page.path} does not exist`;
  const written = current.split("\n");
  const wanted = page.text.split("\n");
  const index = wanted.findIndex((line, at) => line !== written[at]);
  const at = index === -1 ? wanted.length : index;
  return [
    `${page.path}:${at + 1} is out of date`,
    `  written: ${written[at] ?? "(end of file)"}`,
    `  in code: ${wanted[at] ?? "(end of file)"}`,
  ].join("\n");
}

/** All that is made of the sources. The list of checks comes first, and is written before the others read it. */
async function* generatedPages(): AsyncGenerator<GeneratedPage> {
  for (const checkPackage of checkPackages) yield checkList(repositoryRoot, checkPackage);
  const { checks } = await import("../packages/probes/src/checks.ts");
  yield readingsOfChecks(checks);
  yield checksPage(checks);
  yield faultsPage();
  yield settingsPage(settings);
  yield thresholdsPage(thresholds);
  yield xidPage();
  yield diagnosePage();
  yield apiPage();
  yield faultRules();
  yield* [clusterDashboard, nodeDashboard, gpuDashboard].map(dashboardPage);
  const { commandsPage } = await import("./manual/commands-page.ts");
  yield commandsPage();
  for (const path of globSync("docs/**/*.md", { cwd: repositoryRoot }))
    yield { path, text: await withSourceValues(readFileSync(join(repositoryRoot, path), "utf8")) };
}

async function main(check: boolean): Promise<void> {
  for await (const page of generatedPages()) {
    const path = join(repositoryRoot, page.path);
    const stale = staleness(page, existsSync(path) ? readFileSync(path, "utf8") : null);
    if (stale === null) continue;
    if (check) {
      console.error(`${stale}\n  run: npx --yes pnpm@12 run docs`);
      process.exitCode = 1;
      continue;
    }
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, page.text);
    console.log(`wrote ${page.path}`);
  }
  if (check && process.exitCode !== 1) console.log("docs: up to date");
}

if (import.meta.main) await main(process.argv.includes("--check"));
