import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { learntServers, type NodeAgentConfig } from "@ringrift/config";
import { HttpClient, loadClientTls, readBody } from "@ringrift/http-client";
import { registeredAddress } from "@ringrift/mesh/internal";
import { hostAndPort } from "@ringrift/protocol/internal";
import { z } from "zod";
import { inspectFile, textOf } from "../host/changes.ts";
import { serverUrl } from "../join/join-request.ts";
import { askOwn } from "../network/service-request.ts";
import { withScheme } from "../plan/server-list.ts";
import { ownEntry, type ServiceConfig, usesTls } from "../plan/service-config.ts";

const longestAnswer = 64 * 1024 * 1024;
const readiness = z.object({
  gates: z.array(z.object({ name: z.string(), ok: z.boolean(), reason: z.string() })),
});
/** Only what is needed: the program that answers may be of another version. */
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
type OwnStatus = z.output<typeof status>;

/** Where a program of this host answers. A certificate is for the address in the list. */
export function ownUrl(config: ServiceConfig): string {
  if (config.program === "health-server" && usesTls(config)) return ownEntry(config).origin;
  return `http://${hostAndPort(["0.0.0.0", "::"].includes(config.host) ? "127.0.0.1" : config.host, config.port)}`;
}

/** Null while it does not answer. */
export async function statusOf(config: ServiceConfig): Promise<OwnStatus | null> {
  return await ask(config, "/status", status);
}

/** The names of the daemons that the agent of this host runs now. */
export async function runningDaemons(agent: NodeAgentConfig): Promise<readonly string[]> {
  return ((await statusOf(agent))?.daemons ?? []).filter(({ pid }) => pid !== null).map(({ name }) => name);
}

/** Why it cannot work yet; empty when it can, null while it does not answer. A daemon that is not ready is not its fault. */
export async function whatIsMissing(config: ServiceConfig): Promise<readonly string[] | null> {
  const answer = await ask(config, "/ready", readiness);
  return (
    answer?.gates
      .filter(({ name, ok }) => !ok && name !== "daemons")
      .map(({ name, reason }) => (reason || name).replace(/\.$/, "")) ?? null
  );
}

/** True for a server that runs, and that the list of its cluster does not name. With etcd, it adds itself. */
export async function isWaitingToBeAdded(config: ServiceConfig): Promise<boolean> {
  const list =
    config.program === "health-server" && !usesEtcd(config)
      ? await ask(config, "/v1/servers", serverList)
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
    (await ask(config, "/v1/servers", serverList))?.servers.find(({ isSelf }) => isSelf)?.problem ?? null
  );
}

/** Whether one of this node's servers returns cluster data without a token. */
export async function isClusterReadable(agent: NodeAgentConfig): Promise<boolean> {
  const ca = textOf(agent.meshTlsCaFile ?? "");
  const responses = await Promise.allSettled(
    learntServers(agent).map((entry) => {
      const server = serverUrl(ca === null ? entry : withScheme(entry, "wss"));
      return askOwn(new URL("v1/leader", server).href, 2000, undefined, ca);
    }),
  );
  return responses.some((each) => each.status === "fulfilled" && each.value.ok);
}

/** Asks until it is so, or the time is over. */
export async function waitUntil(limitMs: number, isSo: () => Promise<boolean>): Promise<boolean> {
  for (const end = performance.now() + limitMs; performance.now() < end; await delay(200))
    if (await isSo()) return true;
  return false;
}

async function ask<Value>(
  config: ServiceConfig,
  path: string,
  schema: z.ZodType<Value>,
): Promise<Value | null> {
  const token = textOf(config.apiTokenFile ?? "")?.trim();
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  let client: HttpClient | undefined;
  try {
    client = new HttpClient(
      config.meshTls === null
        ? { ca: textOf(config.meshTlsCaFile ?? ""), own: null }
        : loadClientTls(config.meshTls),
    );
    const answer = await client.ask(new URL(path, ownUrl(config)), {
      method: "GET",
      headers,
      signal: AbortSignal.timeout(5000),
    });
    return schema.parse(JSON.parse(await readBody(answer, longestAnswer)));
  } catch {
    return null;
  } finally {
    client?.close();
  }
}
