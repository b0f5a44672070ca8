import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { NodeAgentConfig } from "@ringrift/config";
import { learntServers } from "@ringrift/config/internal";
import { HttpClient, loadClientTls, readBody } from "@ringrift/http-client";
import { registeredAddress } from "@ringrift/mesh/internal";
import { RingRiftError } from "@ringrift/protocol";
import { hostAndPort } from "@ringrift/protocol/internal";
import { z } from "zod";
import { inspectFile, textOf } from "../host/changes.ts";
import { serverUrl } from "../join/join-request.ts";
import { requestService } from "../network/service-request.ts";
import { withScheme } from "../plan/server-list.ts";
import { advertisedUrl, type ServiceConfig, usesTls } from "../plan/service-config.ts";

const maxResponseBytes = 64 * 1024 * 1024;
const readiness = z.object({
  gates: z.array(z.object({ name: z.string(), ok: z.boolean(), reason: z.string() })),
});
/** Only the required fields, because the service may run another version. */
const status = z.object({
  daemons: z.array(z.object({ name: z.string(), pid: z.number().nullable() })),
  nodes: z.array(
    z.object({
      id: z.string(),
      role: z.string(),
      link: z.string(),
      state: z.string(),
      gpus: z.object({ total: z.number() }).nullable(),
      faults: z.array(z.object({ summary: z.string(), severity: z.string() })),
    }),
  ),
});
const problem = z.object({ summary: z.string(), action: z.string() });
const serverList = z.object({
  servers: z.array(z.object({ isSelf: z.boolean(), state: z.string(), problem: problem.nullish() })),
});
type ServiceStatus = z.output<typeof status>;

/** The URL of a service on this host. With TLS, it is the advertised address, which the certificate covers. */
export function serviceUrl(config: ServiceConfig): string {
  if (config.program === "health-server" && usesTls(config)) return advertisedUrl(config).origin;
  return `http://${hostAndPort(["0.0.0.0", "::"].includes(config.host) ? "127.0.0.1" : config.host, config.port)}`;
}

/** Null if the service does not respond. */
export async function statusOf(config: ServiceConfig): Promise<ServiceStatus | null> {
  return await getJson(config, "/status", status);
}

/** The names of the daemons that the agent of this host runs now. */
export async function runningDaemons(agent: NodeAgentConfig): Promise<readonly string[]> {
  return ((await statusOf(agent))?.daemons ?? []).filter(({ pid }) => pid !== null).map(({ name }) => name);
}

/** Why a service is not ready: empty if it is, and null if it does not respond. Supervised daemons are ignored. */
export async function readinessProblems(config: ServiceConfig): Promise<readonly string[] | null> {
  const response = await getJson(config, "/ready", readiness);
  return (
    response?.gates
      .filter(({ name, ok }) => !ok && name !== "daemons")
      .map(({ name, reason }) => (reason || name).replace(/\.$/, "")) ?? null
  );
}

/** True for a running server that is not in its cluster's server list. With etcd, a server adds itself. */
export async function isWaitingToBeAdded(config: ServiceConfig): Promise<boolean> {
  const list =
    config.program === "health-server" && !usesEtcd(config)
      ? await getJson(config, "/v1/servers", serverList)
      : null;
  return list?.servers.some(({ isSelf, state }) => isSelf && state === "waiting") === true;
}

export function usesEtcd(config: ServiceConfig): boolean {
  return config.program === "health-server" && config.elector === "etcd";
}

/** What keeps a server from joining or leaving etcd, and the next step. Null if nothing does. */
export async function migrationProblem(config: ServiceConfig): Promise<z.output<typeof problem> | null> {
  if (
    !usesEtcd(config) &&
    inspectFile(join(config.dataDir, config.program, config.nodeId), registeredAddress) == null
  )
    return null;
  return (
    (await getJson(config, "/v1/servers", serverList))?.servers.find(({ isSelf }) => isSelf)?.problem ?? null
  );
}

/** Whether one of this node's servers returns cluster data without a token. */
export async function isClusterReadable(agent: NodeAgentConfig): Promise<boolean> {
  const ca = textOf(agent.meshTlsCaFile ?? "");
  const responses = await Promise.allSettled(
    learntServers(agent).map((entry) => {
      const server = serverUrl(ca === null ? entry : withScheme(entry, "wss"));
      return requestService(new URL("v1/leader", server).href, 2000, undefined, ca);
    }),
  );
  return responses.some((each) => each.status === "fulfilled" && each.value.ok);
}

/** Polls until the condition holds. @returns false after a timeout */
export async function waitUntil(timeoutMs: number, condition: () => Promise<boolean>): Promise<boolean> {
  for (const deadline = performance.now() + timeoutMs; performance.now() < deadline; await delay(200))
    if (await condition()) return true;
  return false;
}

/** Sends a GET with the credentials of a service. @throws the connection's error, or RingRiftError for an HTTP error */
export async function readJson(config: ServiceConfig, url: URL): Promise<unknown> {
  const token = textOf(config.apiTokenFile ?? "")?.trim();
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const client = new HttpClient(
    config.meshTls === null
      ? { ca: textOf(config.meshTlsCaFile ?? ""), own: null }
      : loadClientTls(config.meshTls),
  );
  try {
    const response = await client.ask(url, { method: "GET", headers, signal: AbortSignal.timeout(5000) });
    const text = await readBody(response, maxResponseBytes);
    // A service that is not ready explains why with status 503.
    if (response.status === 200 || response.status === 503) return JSON.parse(text);
    throw new RingRiftError(`HTTP ${response.status}`, { code: "SERVER_ANSWER_BAD" });
  } finally {
    client.close();
  }
}

async function getJson<Value>(
  config: ServiceConfig,
  path: string,
  schema: z.ZodType<Value>,
): Promise<Value | null> {
  try {
    return schema.parse(await readJson(config, new URL(path, serviceUrl(config))));
  } catch {
    return null;
  }
}
