import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { HealthServerConfig } from "@ringrift/config";
import { runningInstallDir } from "../distribution/installed-builds.ts";
import { JoinedNodes } from "../join/joined-nodes.ts";
import type { ServiceConfig } from "../plan/service-config.ts";
import { serviceUrl, statusOf, waitUntil } from "./service-status.ts";

/** After this time, the status is printed even if it is unknown. */
const statusTimeoutMs = 10_000;

/** Prints this node's status, or the cluster's on a host without an agent. @returns the host's GPU count, if known */
export async function showStatus(config: ServiceConfig, settings: string): Promise<number | undefined> {
  await waitUntil(
    statusTimeoutMs,
    async () => (await statusOf(config))?.nodes.some(({ state }) => state !== "unknown") === true,
  );
  const command = config.program === "node-agent" ? ["node", config.nodeId] : ["status"];
  const args = [
    join(runningInstallDir, "dist/ringrift.js"),
    ...command,
    "--config",
    settings,
    "--server",
    serviceUrl(config),
  ];
  spawnSync(process.execPath, args, { stdio: ["ignore", "inherit", "inherit"], env: serviceEnvironment() });
  return (await statusOf(config))?.nodes.find(({ id }) => id === config.nodeId)?.gpus?.total;
}

/** Prints the nodes that join, until the signal aborts. */
export async function showJoinedNodes(server: HealthServerConfig, signal: AbortSignal): Promise<void> {
  let joined: JoinedNodes | undefined;
  while (!signal.aborted) {
    const nodes = (await statusOf(server))?.nodes;
    if (nodes !== undefined) joined ??= new JoinedNodes(nodes);
    for (const line of joined?.lines(nodes ?? [], performance.now()) ?? []) console.log(`  ${line}`);
    // A large cluster's status is expensive, so it is polled less often.
    await delay(1000 + 2 * (nodes?.length ?? 0), undefined, { signal }).catch(() => {});
  }
}

/** Omits RingRift's variables, which may belong to another cluster. As under systemd, only the configuration file applies. */
export function serviceEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(?:RINGRIFT_|KUBECONFIG$|npm_package_)/.test(name)),
  );
}
