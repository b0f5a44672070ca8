import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { HealthServerConfig } from "@ringrift/config";
import { thisProgram } from "../distribution/installed-builds.ts";
import { Arrivals } from "../join/joined-nodes.ts";
import type { ServiceConfig } from "../plan/service-config.ts";
import { ownUrl, statusOf, waitUntil } from "./service-status.ts";

/** What is not known by then is told as it is. */
const firstStatusMs = 10_000;

/** Shows how this host is, as its own agent says. Without one, how the cluster is. @returns the number of its GPUs, if known */
export async function showStatus(config: ServiceConfig, settings: string): Promise<number | undefined> {
  await waitUntil(
    firstStatusMs,
    async () => (await statusOf(config))?.nodes.some(({ state }) => state !== "unknown") === true,
  );
  const verb = config.program === "node-agent" ? ["node", config.nodeId] : ["status"];
  const args = [
    join(thisProgram, "dist/ringrift.js"),
    ...verb,
    "--config",
    settings,
    "--server",
    ownUrl(config),
  ];
  spawnSync(process.execPath, args, { stdio: ["ignore", "inherit", "inherit"], env: withoutOurVariables() });
  return (await statusOf(config))?.nodes.find(({ id }) => id === config.nodeId)?.gpus?.total;
}

/** Says which hosts join, until the signal. */
export async function showArrivals(server: HealthServerConfig, ended: AbortSignal): Promise<void> {
  let arrivals: Arrivals | undefined;
  while (!ended.aborted) {
    const nodes = (await statusOf(server))?.nodes;
    if (nodes !== undefined) arrivals ??= new Arrivals(nodes);
    for (const line of arrivals?.lines(nodes ?? [], performance.now()) ?? []) console.log(`  ${line}`);
    // The status of a large cluster is long.
    await delay(1000 + 2 * (nodes?.length ?? 0), undefined, { signal: ended }).catch(() => {});
  }
}

/** Those of this shell may be for another cluster. The settings file alone counts, as for a service. */
export function withoutOurVariables(): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(?:RINGRIFT_|KUBECONFIG$|npm_package_)/.test(name)),
  );
}
