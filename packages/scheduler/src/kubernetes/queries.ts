// Selective queries: for fresh reads, and for polling without a watch. All throw SchedulerError.
import type { KubernetesEnv } from "@ringrift/kubernetes-client";
import { listObjects, loadCredentials } from "@ringrift/kubernetes-client/internal";
import type { Drain } from "@ringrift/protocol";
import { z } from "zod";
import type { Presence } from "../adapter.ts";
import { queryEach } from "../query-pacing.ts";
import { readNode, withApi } from "./api.ts";
import { metadataSchema, readCordon } from "./cordon.ts";
import type { Pod } from "./pod.ts";

export const activePods = "status.phase!=Succeeded,status.phase!=Failed";
const metadataOnly = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io";
const table = "application/json;as=Table;v=v1;g=meta.k8s.io";
const maxPresenceNodes = 100;

/** `cached` uses the API server's cache, which can lag. Before Kubernetes 1.31, a fresh list scans etcd. */
export type Freshness = "fresh" | "cached";

const cordonSchema = z.object({ metadata: metadataSchema }).transform(({ metadata }) => readCordon(metadata));
const rowSchema = z
  .object({ cells: z.array(z.unknown()) })
  .transform(({ cells: [name, status] }) => [String(name), status === "Ready"] as const);

export function listCordons(env: KubernetesEnv, freshness: Freshness): Promise<Drain[]> {
  return list(env, cordonSchema, "nodes?fieldSelector=spec.unschedulable%3Dtrue", freshness, metadataOnly);
}

/** Whether each node accepts pods, from the columns of `kubectl get nodes`. Whole Nodes are a hundred times larger. */
export function listAvailability(env: KubernetesEnv): Promise<(readonly [string, boolean])[]> {
  return list(env, rowSchema, "nodes?includeObject=None", "cached", table);
}

/** Enough of each pod to count jobs. That is its metadata, unless the node has a Slurm worker. */
export async function listPodsOn(
  env: KubernetesEnv,
  schema: z.ZodType<Pod>,
  node: string,
  freshness: Freshness,
): Promise<Pod[]> {
  const path = `pods?fieldSelector=${encodeURIComponent(`spec.nodeName=${node},${activePods}`)}`;
  const pods = await list(env, schema, path, freshness, metadataOnly);
  return pods.some(({ worker }) => worker !== null) ? await list(env, schema, path, freshness) : pods;
}

/** A departure resolves alerts, so it needs a fresh read of the Node. */
export function readPresence(env: KubernetesEnv, names: readonly string[]): Promise<Map<string, Presence>> {
  return withApi(env, async (request) => {
    const read = async (name: string): Promise<readonly [string, Presence]> => {
      const node = await readNode(request, name);
      return [name, node === null ? "deleted" : node.isLeaving ? "leaving" : "present"];
    };
    return new Map(await queryEach(names.slice(0, maxPresenceNodes), 10, read));
  });
}

async function list<T>(
  env: KubernetesEnv,
  schema: z.ZodType<T>,
  path: string,
  freshness: Freshness,
  accept?: string,
): Promise<T[]> {
  const version = freshness === "cached" ? "&resourceVersion=0" : "";
  return (await listObjects(await loadCredentials(env), schema, `/api/v1/${path}${version}`, { accept }))
    .items;
}
