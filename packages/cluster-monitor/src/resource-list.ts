// core: pure

import { jobKey, type RunningJobs } from "@ringrift/jobs";
import type { GpuStatus, JobOwner, NodeHealth, ResourceList } from "@ringrift/protocol";
import {
  counted,
  durationText,
  jobText,
  type ResourceAmount,
  type ResourceGroup,
  type ResourceRemark,
  readingsNamed,
} from "@ringrift/protocol/internal";
import { countedAgents, gpuCounts, isSchedulable, overloaded, underutilized } from "./resources.ts";

/** A label may have another value on each node. */
const maxGroups = 500;
const totalMemory = new Set(["memory_total_bytes"]);

export interface ResourceFacts {
  readonly nodes: readonly NodeHealth[];
  /** Nodes that get no new work from Slurm or Kubernetes. */
  readonly drained: ReadonlySet<string>;
  readonly running: RunningJobs;
  readonly nowSeconds: number;
  readonly wallSeconds: number;
}

interface Use {
  readonly node: NodeHealth;
  readonly isUsable: boolean;
  readonly gpus: ResourceAmount;
  readonly cpuCores: ResourceAmount;
  readonly memoryBytes: ResourceAmount;
}

/** How much the nodes have, what of it is used, and which of them idle or have too much to do. */
export function composeResources(facts: ResourceFacts): ResourceList {
  const uses = countedAgents(facts.nodes).map((node) => useOf(node, isSchedulable(node, facts.drained)));
  const [everything, ...others] = groupsOf(uses);
  const sorted = others.sort((a, b) => b.gpus.total - a.gpus.total || b.nodes.total - a.nodes.total);
  const usable = uses.filter(({ isUsable }) => isUsable);
  return {
    schema: "ringrift.resources/1",
    groups: [...(everything === undefined ? [] : [everything]), ...sorted.slice(0, maxGroups)],
    omittedGroups: Math.max(0, sorted.length - maxGroups),
    idleNodes: usable.flatMap((use) => remark(use, whyIdle(use, facts))),
    overloadedNodes: usable.flatMap((use) => remark(use, whyOverloaded(use))),
    unknownNodes: uses.filter(({ node }) => node.gpus === null).map(({ node }) => node.id),
    timestamp: facts.wallSeconds,
  };
}

function remark({ node, gpus }: Use, reason: string | null): ResourceRemark[] {
  return reason === null ? [] : [{ node: node.id, gpus: gpus.usable, reason }];
}

function useOf(node: NodeHealth, isUsable: boolean): Use {
  const { resources, gpus } = node;
  const healthy = isUsable ? (gpus ?? []).filter(({ state }) => state === "healthy") : [];
  const busy = healthy.map((gpu) => isGpuBusy(gpu, node));
  return {
    node,
    isUsable,
    gpus: {
      total: gpuCounts(node)?.total ?? node.expectedGpus ?? 0,
      usable: healthy.length,
      busy: busy.filter((one) => one === true).length,
      idle: busy.filter((one) => one === false).length,
    },
    cpuCores: share(resources?.cpuCores ?? null, resources?.cpuUtilizationRatio ?? null, isUsable),
    memoryBytes: share(memoryBytes(node), resources?.memoryUsedRatio ?? null, isUsable),
  };
}

/** It computes, or somebody's work is on it; null where one of both is not known, as on a Jetson. */
export function isGpuBusy({ busId, utilizationRatio: use }: GpuStatus, { jobs }: NodeHealth): boolean | null {
  if (jobs?.some(({ processes }) => processes.some(({ gpu }) => gpu === busId)) === true) return true;
  if (use !== null && use >= underutilized.gpu) return true;
  return jobs === null || use === null ? null : false;
}

function share(total: number | null, usedRatio: number | null, isUsable: boolean): ResourceAmount {
  const usable = isUsable ? (total ?? 0) : 0;
  const busy = usable * (usedRatio ?? 0);
  return { total: total ?? 0, usable, busy, idle: usedRatio === null ? 0 : usable - busy };
}

function memoryBytes({ checks }: NodeHealth): number | null {
  const memory = checks.find(({ check }) => check === "memory");
  return (memory && readingsNamed(memory, totalMemory)[0]?.value) ?? null;
}

/** All nodes first. */
function groupsOf(uses: readonly Use[]): ResourceGroup[] {
  const groups = new Map<string, ResourceGroup>();
  for (const use of uses)
    for (const [by, name] of [["all", ""] as const, ...sharedBy(use.node)]) {
      const key = `${by}\n${name}`;
      groups.set(key, added(groups.get(key) ?? { by, name, ...nothing }, use));
    }
  return [...groups.values()];
}

function sharedBy({
  gpus,
  provider,
  labels,
}: NodeHealth): (readonly [by: ResourceGroup["by"], name: string])[] {
  const models = [...new Set((gpus ?? []).map(({ name }) => name))].filter((name) => name !== "").sort();
  return [
    ...(models.length === 0 ? [] : [["model", models.join(", ")] as const]),
    ...(provider === null ? [] : [["provider", provider] as const]),
    ...Object.entries(labels)
      .filter(([name]) => name !== "provider")
      .map(([name, value]) => ["label", `${name}=${value}`] as const),
  ];
}

const none: ResourceAmount = { total: 0, usable: 0, busy: 0, idle: 0 };
const nothing = { nodes: { total: 0, usable: 0 }, gpus: none, cpuCores: none, memoryBytes: none };

function added(group: ResourceGroup, { isUsable, gpus, cpuCores, memoryBytes }: Use): ResourceGroup {
  const { nodes } = group;
  return {
    ...group,
    nodes: { total: nodes.total + 1, usable: nodes.usable + Number(isUsable) },
    gpus: sum(group.gpus, gpus),
    cpuCores: sum(group.cpuCores, cpuCores),
    memoryBytes: sum(group.memoryBytes, memoryBytes),
  };
}

function sum(a: ResourceAmount, b: ResourceAmount): ResourceAmount {
  return {
    total: a.total + b.total,
    usable: a.usable + b.usable,
    busy: a.busy + b.busy,
    idle: a.idle + b.idle,
  };
}

/** None of its GPUs is used, or only by jobs that let them rest; without GPUs, its processor idles. */
function whyIdle({ node, gpus }: Use, { running, nowSeconds }: ResourceFacts): string | null {
  if (gpus.usable > 0 && gpus.idle === gpus.usable)
    return `${gpus.usable === 1 ? "GPU" : counted(gpus.usable, "GPU")} unused`;
  const cpu = node.resources?.cpuUtilizationRatio ?? null;
  if (gpus.total === 0) {
    const isIdle = node.gpus !== null && cpu !== null && cpu < underutilized.cpu;
    return isIdle ? `CPU utilization is ${percent(cpu)}` : null;
  }
  const jobs = node.jobs ?? [];
  const judgedOf = (job: JobOwner) => running.get(jobKey(job, node.id))?.judged;
  const [first] = jobs;
  if (first === undefined || !jobs.every((job) => judgedOf(job)?.motion === "idle")) return null;
  const since = Math.max(...jobs.map((job) => judgedOf(job)?.since ?? nowSeconds));
  const held = new Set(jobs.flatMap(({ processes }) => processes.map(({ gpu }) => gpu))).size;
  const who = jobs.length === 1 ? jobText(first) : `${jobText(first)} and ${jobs.length - 1} more`;
  return `${counted(held, "GPU")} held by ${who}, idle for ${durationText(nowSeconds - since)}`;
}

/** A busy GPU is what it is for; a processor or a memory without room slows down all that is on the node. */
function whyOverloaded({ node: { resources } }: Use): string | null {
  const { cpuUtilizationRatio: cpu = null, memoryUsedRatio: memory = null } = resources ?? {};
  const reasons = [
    ...(cpu !== null && cpu > overloaded.cpu ? [`CPU utilization is ${percent(cpu)}`] : []),
    ...(memory !== null && memory > overloaded.memory ? [`memory utilization is ${percent(memory)}`] : []),
  ];
  return reasons.length === 0 ? null : reasons.join(", ");
}

function percent(ratio: number): string {
  return `${Math.round(ratio * 100)}%`;
}
