import {
  type AskKubernetes,
  askKubernetes,
  type KubernetesEnv,
  readCredentials,
} from "@ringrift/kubernetes-client";
import { roleStep } from "@ringrift/kubernetes-client/internal";
import { type Drain, errorText, RingRiftError, type SchedulerAccess } from "@ringrift/protocol";
import { SchedulerError } from "@ringrift/protocol/internal";
import { z } from "zod";
import type { ScheduledNode, WorkScheduler } from "../work-scheduler.ts";
import {
  addJobs,
  cordon,
  type Metadata,
  metadataSchema,
  type NodeChange,
  readCordon,
  uncordon,
} from "./cordon.ts";
import { missingPermissions } from "./permissions.ts";
import { readPresence } from "./presence.ts";

/** All that the cluster role allows. */
const neededRights = ["get nodes", "list nodes", "patch nodes", "list pods"] as const;
const pageSize = 500;
/** Drained nodes whose pods are asked for in one look, the latest first. */
const mostCounted = 20;
const mostTries = 5;
const settleSeconds = 10;

const objectSchema = z.object({ metadata: metadataSchema });
const nodeSchema = z.object({
  metadata: metadataSchema,
  spec: z.object({ unschedulable: z.boolean().optional() }),
  status: z.object({
    conditions: z
      .array(z.object({ type: z.string(), status: z.string(), message: z.string().optional() }))
      .optional(),
  }),
});
const pageSchema = z.object({
  metadata: z.object({ continue: z.string().default("") }),
  items: z.array(objectSchema).nullable(),
});
const tableSchema = z.object({ rows: z.array(z.object({ cells: z.array(z.unknown()) })).nullable() });

/** Kubernetes by its API. A drain is a cordon there: running pods go on. */
export function createKubernetes(env: KubernetesEnv = process.env): WorkScheduler {
  const asked = async <T>(work: (ask: AskKubernetes) => Promise<T>): Promise<T> =>
    await askKubernetes(readCredentials(env), work);
  /** Version of our last change. Lists come from a cache of the API server, which may lag behind it. */
  let changed = "0";

  async function drains(ask: AskKubernetes): Promise<readonly Drain[]> {
    const oldest = changed;
    // An etcd that was restored counts from an earlier version: the next look asks for none.
    changed = "0";
    const nodes = await list(ask, "nodes", "spec.unschedulable=true", oldest);
    if (changed === "0") changed = oldest;
    // A repair cannot continue until its node is known to be empty.
    const rank = ({ repairBoot }: Drain): number => Number(repairBoot === undefined);
    const found = nodes
      .map(readCordon)
      .toSorted((one, other) => rank(one) - rank(other) || (other.since ?? 0) - (one.since ?? 0));
    const counted: Drain[] = [];
    for (const drain of found.slice(0, mostCounted)) counted.push(onceSettled(await withJobs(ask, drain)));
    return [...counted, ...found.slice(mostCounted)];
  }

  /** Changes the node only while this is its drain, so that what somebody else does in between stays. */
  async function change(
    name: string,
    drain: Drain | null,
    changeOf: (node: Metadata) => NodeChange,
  ): Promise<void> {
    await asked(async (ask) => {
      for (let tries = 0; tries < mostTries; tries += 1) {
        const now = await read(ask, name);
        if (now === null || markOf(now.drain) !== markOf(drain)) break;
        const { query, contentType, body } = changeOf(now.metadata);
        const path = `/api/v1/nodes/${name}?${query}`;
        const done = await ask(objectSchema, path, { method: "PATCH", contentType, body });
        // The kubelet changes its node now and then.
        if (done === null) continue;
        changed = done.metadata.resourceVersion;
        return;
      }
      throw new SchedulerError(`Node ${name} was modified concurrently in Kubernetes.`, {
        code: "NODE_CHANGED",
        nextStep: "Check the node's state, then try again.",
      });
    });
  }

  return {
    scheduler: "kubernetes",
    access: async () => {
      try {
        return await asked(access);
      } catch (error) {
        const nextStep = (error instanceof RingRiftError ? error.nextStep : undefined) ?? null;
        return { scheduler: "kubernetes", problem: errorText(error), nextStep };
      }
    },
    drains: async () => await asked(drains),
    inService: async (names) => {
      const statuses = await asked(nodeStatuses);
      return names.filter((name) => statuses.get(name.toLowerCase()) === "Ready");
    },
    nodeNames: async () => [...(await asked(nodeStatuses)).keys()],
    presence: async (names) => await asked((ask) => readPresence(ask, names)),
    look: async (name) =>
      await asked(async (ask) => {
        const node = await read(ask, name);
        return node?.drain ? { ...node, drain: await withJobs(ask, node.drain) } : node;
      }),
    drain: async ({ name }, order) => {
      const now = new Date().toISOString().replace(/\.\d+/, "");
      await change(name, null, (metadata) => cordon(metadata, order, now));
    },
    undrain: async ({ name, drain }) => await change(name, drain, uncordon),
  };
}

interface ReadNode extends ScheduledNode {
  readonly metadata: Metadata;
}

async function read(ask: AskKubernetes, name: string): Promise<ReadNode | null> {
  // Names in Kubernetes have no capitals, also where the host's own name has.
  const node = await ask(nodeSchema, `/api/v1/nodes/${encodeURIComponent(name.toLowerCase())}`);
  if (node === null) return null;
  const { metadata, spec, status } = node;
  const ready = status.conditions?.find(({ type }) => type === "Ready");
  const drain = spec.unschedulable === true ? readCordon(metadata) : null;
  const found = { name: metadata.name, metadata, isDown: ready?.status !== "True", drain };
  if (drain !== null || ready === undefined || !found.isDown) return found;
  const reason = (ready.message ?? "").slice(0, 300);
  return { ...found, down: { ...readCordon(metadata), state: "not ready", alert: null, by: "", reason } };
}

/** Reads the name and status columns of `kubectl get nodes`: whole node objects are a hundred times larger. */
async function nodeStatuses(ask: AskKubernetes): Promise<ReadonlyMap<string, unknown>> {
  const table = await ask(tableSchema, "/api/v1/nodes?resourceVersion=0&includeObject=None", {
    accept: "application/json;as=Table;v=v1;g=meta.k8s.io",
  });
  return new Map(table?.rows?.map(({ cells: [name, status] }) => [String(name), status]));
}

function markOf(drain: Drain | null): string | null {
  return drain && JSON.stringify([drain.by, drain.reason, drain.alert]);
}

async function withJobs(ask: AskKubernetes, drain: Drain): Promise<Drain> {
  const selector = `spec.nodeName=${drain.node},status.phase!=Succeeded,status.phase!=Failed`;
  // That it is drained is known all the same.
  return await list(ask, "pods", selector, "0").then(
    (pods) => addJobs(drain, pods),
    () => drain,
  );
}

/** A pod may have been bound right before the cordon, and lists lag behind. */
function onceSettled(drain: Drain): Drain {
  const isNew = Date.now() / 1000 - (drain.since ?? 0) < settleSeconds;
  return isNew && drain.jobs === 0 ? { ...drain, jobs: null } : drain;
}

/** Lists without specs and states, from the API server's cache: in a large cluster etcd takes a second for it. */
async function list(
  ask: AskKubernetes,
  kind: "nodes" | "pods",
  fieldSelector: string,
  oldestVersion: string,
): Promise<readonly Metadata[]> {
  const found: Metadata[] = [];
  let from: Record<string, string> = {
    resourceVersion: oldestVersion,
    resourceVersionMatch: "NotOlderThan",
  };
  for (;;) {
    const query = new URLSearchParams({ fieldSelector, limit: `${pageSize}`, ...from });
    const page = await ask(pageSchema, `/api/v1/${kind}?${query}`, {
      accept: "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io",
    });
    found.push(...(page?.items ?? []).map(({ metadata }) => metadata));
    if (!page?.metadata.continue) return found;
    from = { continue: page.metadata.continue };
  }
}

/** Asks for each right alone. It changes nothing. */
async function access(ask: AskKubernetes): Promise<SchedulerAccess> {
  const missing = await missingPermissions(ask, neededRights);
  return missing.length === 0
    ? { scheduler: "kubernetes", problem: null, nextStep: null }
    : {
        scheduler: "kubernetes",
        problem: `This server lacks Kubernetes RBAC permissions: ${missing.join(", ")}.`,
        nextStep: roleStep,
      };
}
