import { TrainingHost } from "@ringrift/local/training-host";
import type { TrainingRun } from "@ringrift/local/training-run";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, expect } from "vitest";
import { type Cluster, startCluster } from "../cluster/cluster.ts";
import { waitFor } from "../cluster/program.ts";
import { findFaults } from "./axe.ts";

export const long: { readonly timeout: number } = { timeout: 120_000 };

interface Site {
  cluster?: Cluster;
  url: string;
  readonly hosts: TrainingHost[];
}

/** Runs a cluster during the enclosing suite. Each node has two jobs and a free GPU. */
export function withNodes(agents: number, run?: TrainingRun): Readonly<Site> {
  const site: Site = { url: "", hosts: [] };
  beforeAll(async () => {
    const jobs = [
      { id: 88_121, name: "llama-sft", ...(run === undefined ? {} : { run }) },
      { id: 88_122, name: "eval" },
    ];
    site.cluster = await startCluster({
      servers: 1,
      agents,
      agentEnv: { RINGRIFT_HEALTH_CHECK_INTERVAL: "5" },
      hostOf: (name, directory) => {
        const host = new TrainingHost(directory, { name, jobs, freeGpus: 1 });
        site.hosts.push(host);
        return host;
      },
    });
    site.url = site.cluster.servers[0]?.url ?? "";
    await waitFor("the server", async () => ((await fetch(`${site.url}/ready`)).ok ? true : null));
  });
  afterAll(() => site.cluster?.stop());
  return site;
}

/** GPU 2 of the first node falls off the bus, which stalls the job. */
export function loseGpu({ hosts: [host] }: Site, run: TrainingRun): void {
  host?.list([2], false);
  host?.log("NVRM: Xid (PCI:0000:12:00): 79, pid=10016, name=python3, GPU has fallen off the bus.");
  run.holdUp(2);
}

export const title = (page: Page, name: string | RegExp): Promise<void> =>
  page.getByRole("heading", { level: 1, name }).waitFor(long);
export const textOf = async (part: Locator): Promise<string> => (await part.innerText()).replace(/\s+/g, " ");

/** Axe finds nothing, nothing reaches out of the screen, and on a phone a thumb hits each button. */
export async function expectUsable(page: Page, width: number): Promise<void> {
  const found = await page.evaluate(`[...document.querySelectorAll("main *, nav *")]
    .filter((each) => each.checkVisibility() && !each.closest("svg, .hidden, [aria-hidden]"))
    .filter((each) => {
      const { right, height } = each.getBoundingClientRect();
      return right > innerWidth || (${width} <= 720 && each.matches("button, .button") && height < 44);
    })
    .map((each) => each.outerHTML.slice(0, 100))`);
  expect({ ...(await findFaults(page)), found }).toEqual({ violations: [], wide: 0, found: [] });
}
