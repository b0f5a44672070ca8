import type { KubernetesEnv } from "@ringrift/kubernetes-client";
import { roleStep } from "@ringrift/kubernetes-client/internal";
import { type Drain, RingRiftError, type SchedulerAccess } from "@ringrift/protocol";
import { errorText, type TopologyLabels } from "@ringrift/protocol/internal";
import { type ScheduledNode, type SchedulerAdapter, type ServiceStates, uncached } from "../adapter.ts";
import type { SchedulerAllocations } from "../allocations/allocation-source.ts";
import { isSameDrain, nodeChanged } from "../drain-mark.ts";
import { countJobs, type JobCount, sumJobs, unknownJobs } from "../job-count.ts";
import { unlessSlow } from "../query-pacing.ts";
import { missingPermissions, readNode, withApi } from "./api.ts";
import { cordon, type NodeChange, type NodeVersion, uncordon } from "./cordon.ts";
import { nodeSchema, nodeSchemaWith } from "./node.ts";
import { allocationsOf } from "./node-allocations.ts";
import { createNodeApi, type NodeApi } from "./node-conditions.ts";
import { type CacheOptions, ObjectCache } from "./object-cache.ts";
import { type Pod, type PodRules, podSchema, type SlurmWorker } from "./pod.ts";
import {
  activePods,
  type Freshness,
  listAvailability,
  listCordons,
  listPodsOn,
  readPresence,
} from "./queries.ts";
import { topologyReader } from "./topology.ts";

const drainPermissions = ["get nodes", "list nodes", "patch nodes", "list pods"];
/** The number of drained nodes per poll whose job counts need queries of their own. */
const maxQueriedNodes = 20;
const maxAttempts = 5;
/** A pod can be bound just before a cordon, and appear in the cache after it. */
const settleSeconds = 10;
/** A cache is assumed to show our own change after this time. */
const maxLagSeconds = 60;
/** A new node that is not Ready after this time has failed to join. */
const maxJoinSeconds = 1800;

type CountWorkerJobs = (worker: SlurmWorker, freshness: Freshness) => Promise<JobCount>;

interface KubernetesOptions extends Omit<CacheOptions, "env">, PodRules {
  readonly countWorkerJobs: CountWorkerJobs;
  readonly topologyLabels?: readonly string[];
}

export interface KubernetesAdapter extends SchedulerAdapter {
  readonly nodeApi: NodeApi;
}

const defaults: KubernetesOptions = {
  ...uncached,
  signal: new AbortController().signal,
  jobLabels: [],
  workerLabels: [],
  countWorkerJobs: async () => unknownJobs,
};

/** Kubernetes through its API. A drain is a cordon: running pods continue. */
export function createKubernetes(
  env: KubernetesEnv,
  given: Partial<KubernetesOptions> = {},
): KubernetesAdapter {
  const options = { ...defaults, ...given, env };
  const schema = podSchema(options);
  const nodes = new ObjectCache(
    {
      resource: "nodes",
      fieldSelector: "",
      schema: nodeSchemaWith(topologyReader(options.topologyLabels ?? [])),
    },
    options,
  );
  const pods = new ObjectCache(
    { resource: "pods", fieldSelector: `spec.nodeName!=,${activePods}`, schema },
    options,
  );
  let lastChange = { version: "0", at: Number.NEGATIVE_INFINITY };
  /** The current nodes that have been seen in service. */
  let joined = new Set<string>();

  /** A list that predates our own cordon would look like an uncordon by an operator. */
  async function cordons(): Promise<readonly Drain[]> {
    const mayLag = options.nowSeconds() - lastChange.at < maxLagSeconds;
    nodes.keepWatching();
    const watched = nodes.watched(mayLag ? lastChange.version : "0");
    return (
      watched?.flatMap(({ drain }) => drain ?? []) ?? (await listCordons(env, mayLag ? "fresh" : "cached"))
    );
  }

  async function jobsOn(node: string, freshness: Freshness, known?: readonly Pod[]): Promise<JobCount> {
    const all = known ?? (await listPodsOn(env, schema, node, freshness));
    const inWorkers = all.flatMap(({ worker }) =>
      worker === null ? [] : options.countWorkerJobs(worker, freshness),
    );
    const own = countJobs(all.flatMap(({ name, isJob }) => (isJob ? name : [])));
    return sumJobs([own, ...(await Promise.all(inWorkers))]);
  }

  async function drains(): Promise<readonly Drain[]> {
    // A repair cannot continue until its node is known to be empty.
    const rank = ({ repairBoot }: Drain): number => Number(repairBoot === undefined);
    const found = (await cordons()).toSorted((a, b) => rank(a) - rank(b) || (b.since ?? 0) - (a.since ?? 0));
    const watched = found.length === 0 ? null : pods.watched();
    const byNode = Map.groupBy(watched ?? [], ({ node }) => node);
    return await Promise.all(
      found.map(async (drain, index) => {
        const known = watched === null ? undefined : (byNode.get(drain.node) ?? []);
        if (index >= maxQueriedNodes && !known?.every(({ worker }) => worker === null)) return drain;
        const count = await unlessSlow(jobsOn(drain.node, "cached", known));
        const isNew = Date.now() / 1000 - (drain.since ?? 0) < settleSeconds;
        return isNew && count?.jobs === 0 ? drain : { ...drain, ...count };
      }),
    );
  }

  async function look(name: string): Promise<ScheduledNode | null> {
    const first = await withApi(env, (request) => readNode(request, name));
    if (first?.drain == null) return first;
    // A node can be uncordoned without knowing its jobs.
    const count = await jobsOn(first.name, "fresh").catch(() => unknownJobs);
    // The count can take seconds.
    const node = await withApi(env, (request) => readNode(request, name));
    return node?.drain ? { ...node, drain: { ...node.drain, ...count } } : node;
  }

  /** Changes the node only while it has the expected drain, so that a concurrent change is preserved. */
  function change(
    name: string,
    expected: Drain | null,
    changeOf: (node: NodeVersion) => NodeChange,
  ): Promise<void> {
    return withApi(env, async (request) => {
      for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
        const node = await readNode(request, name);
        if (node === null || !isSameDrain(node.drain, expected)) break;
        const { query, ...patch } = changeOf(node);
        const changed = await request(nodeSchema, `/api/v1/nodes/${node.name}?${query}`, {
          method: "PATCH",
          ...patch,
        });
        // A conflict, usually with a status update of the kubelet.
        if (changed === null) continue;
        lastChange = { version: changed.resourceVersion, at: options.nowSeconds() };
        return;
      }
      throw nodeChanged(name, "kubernetes");
    });
  }

  async function availability(): Promise<ReadonlyMap<string, boolean>> {
    nodes.keepWatching();
    const watched = nodes
      .watched()
      ?.map(({ name, drain, isDown }) => [name, drain === null && !isDown] as const);
    const listed = watched ?? (await listAvailability(env));
    joined = new Set(listed.flatMap(([name, isAvailable]) => (isAvailable || joined.has(name) ? name : [])));
    return new Map(listed);
  }

  async function serviceStates(): Promise<ServiceStates> {
    const listed = [...(await availability())];
    const others = new Set(listed.flatMap(([name, isAvailable]) => (isAvailable ? [] : name)));
    // Without a watch, whole Nodes are listed only if they are needed.
    const whole = others.size > 0 ? await nodes.all() : [];
    const outOfService = whole
      .filter(({ name, drain, isDown }) => others.has(name) && (drain !== null || isDown))
      .map(({ name, drain, down, isLeaving, joiningSince, hasOwnCordon }) => {
        const isJoining = !joined.has(name) && Date.now() / 1000 - (joiningSince ?? 0) < maxJoinSeconds;
        const isManual = drain !== null && drain.alert === null && hasOwnCordon;
        const cordon = drain && (drain.reason || `cordoned${drain.by && ` by ${drain.by}`}`);
        const reason = cordon ?? `NotReady${down?.reason ? ` (${down.reason})` : ""}`;
        return { node: name, reason, isPlanned: isLeaving || (isJoining && drain === null) || isManual };
      });
    const out = new Set(outOfService.map(({ node }) => node));
    return { inService: listed.flatMap(([name]) => (out.has(name) ? [] : name)), outOfService };
  }

  async function allocations(): Promise<SchedulerAllocations> {
    const missing =
      nodes.watched() && pods.watched() ? [] : await missingPermissions(env, ["list nodes", "list pods"]);
    if (missing.length > 0)
      return {
        isConnected: false,
        problem: `The server lacks Kubernetes permissions to read GPU allocations: ${missing.join(", ")}. Set the Helm values servers.readNodes and servers.readPods to true, or add the permissions to its ClusterRole.`,
      };
    const [allNodes, allPods] = await Promise.all([nodes.all(), pods.all()]);
    const byNode = Map.groupBy(allPods, ({ node }) => node);
    return {
      isConnected: true,
      nodes: new Map(allNodes.map((node) => [node.name, allocationsOf(node, byNode.get(node.name) ?? [])])),
    };
  }

  async function topology(): Promise<ReadonlyMap<string, TopologyLabels> | null> {
    if (nodes.watched() === null && (await missingPermissions(env, ["list nodes"])).length > 0) return null;
    return new Map((await nodes.all()).map((node) => [node.name, node.topology]));
  }

  const nodeNames = async (): Promise<string[]> => [...(await availability()).keys()];
  return {
    scheduler: "kubernetes",
    access: () => access(env),
    drains,
    inService: async (names) => {
      const available = await availability();
      return names.filter((name) => available.get(name.toLowerCase()));
    },
    serviceStates,
    nodeNames,
    presence: (names) => readPresence(env, names),
    allocations,
    topology,
    look,
    drain: ({ name, drain }, order) => {
      const now = new Date().toISOString().replace(/\.\d+/, "");
      return change(name, drain, (node) => cordon(node, order, now));
    },
    undrain: ({ name, drain }) => change(name, drain, uncordon),
    nodeApi: createNodeApi(env, { list: () => nodes.all(1), names: nodeNames }),
  };
}

async function access(env: KubernetesEnv): Promise<SchedulerAccess> {
  const scheduler = "kubernetes";
  try {
    const missing = await missingPermissions(env, drainPermissions);
    if (missing.length === 0) return { scheduler, problem: null, nextStep: null };
    const problem = `This server lacks Kubernetes RBAC permissions: ${missing.join(", ")}.`;
    return { scheduler, problem, nextStep: roleStep };
  } catch (error) {
    const nextStep = (error instanceof RingRiftError ? error.nextStep : undefined) ?? null;
    return { scheduler, problem: errorText(error), nextStep };
  }
}
