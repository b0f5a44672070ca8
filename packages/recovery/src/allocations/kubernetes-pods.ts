// core: pure
import {
  type Allocation,
  plainText,
  podJobId,
  podJobName,
  rendezvousName,
} from "@ringrift/protocol/internal";
import { z } from "zod";
import type { SchedulerNode } from "./allocation-source.ts";
import { migShare, sharedGpuGap } from "./gpu-share.ts";

const gpuResource = /^nvidia\.com\/(?:gpu|mig-.+?)(?:\.shared)?$/;
const draGap = "Pods use Dynamic Resource Allocation, which is not supported.";

const strings = z.record(z.string(), z.string()).default({});
const containerSchema = z.object({
  env: z.array(z.object({ name: z.string(), value: z.string().optional() })).default([]),
  restartPolicy: z.string().optional(),
  // An extended resource always has a limit, and its request must equal the limit.
  resources: z.object({ limits: strings }).default({ limits: {} }),
});
export const podSchema = z.object({
  metadata: z.object({ namespace: z.string(), name: z.string(), uid: z.string(), labels: strings }),
  spec: z.object({
    nodeName: z.string(),
    containers: z.array(containerSchema),
    initContainers: z.array(containerSchema).default([]),
    resourceClaims: z.array(z.object({})).default([]),
  }),
});
export type Pod = z.infer<typeof podSchema>;

/** A row of `kubectl get nodes`. Its second cell is the status, such as `Ready,SchedulingDisabled`. */
export const nodeRowSchema = z.object({
  cells: z.array(z.unknown()),
  object: z.object({ metadata: z.object({ name: z.string(), labels: strings }) }),
});

export function mayHoldGpus(pod: Pod): boolean {
  return gpuResourcesOf(pod).size > 0 || pod.spec.resourceClaims.length > 0;
}

export function allocationsOf(
  { cells, object }: z.infer<typeof nodeRowSchema>,
  pods: readonly Pod[],
  jobLabels: readonly string[],
): SchedulerNode {
  const jobs = new Map<string, Required<Allocation>>();
  let gap = pods.some(({ spec }) => spec.resourceClaims.length > 0) ? draGap : null;
  for (const pod of pods)
    for (const resource of gpuResourcesOf(pod)) {
      const share = shareOf(resource, object.metadata.labels);
      const held = effectiveRequest(pod, resource) * share;
      if (!(held > 0)) continue;
      if (share < 1) gap ??= sharedGpuGap;
      const job = ownerOf(pod, jobLabels);
      const { gpus = 0, aliases = [] } = jobs.get(job.id) ?? {};
      jobs.set(job.id, { job, gpus: gpus + held, aliases: [...new Set([...aliases, pod.metadata.uid])] });
    }
  const status = String(cells[1]).split(",");
  const outage = status.includes("NotReady")
    ? "down"
    : status.includes("SchedulingDisabled")
      ? "drained"
      : null;
  return { jobs: [...jobs.values()], outage, gap };
}

function ownerOf({ metadata, spec }: Pod, jobLabels: readonly string[]): Allocation["job"] {
  const { namespace, name, uid, labels } = metadata;
  const jobName =
    podJobName(new Map(Object.entries(labels)), jobLabels) ??
    rendezvousName(spec.containers.flatMap(rendezvousOf));
  const id = jobName === null ? null : podJobId(namespace, jobName);
  return { kind: "kubernetes", id: id ?? uid, name: id ?? plainText(`${namespace}/${name}`), user: null };
}

function rendezvousOf({ env }: z.infer<typeof containerSchema>): string[] {
  const parts = ["MASTER_ADDR", "MASTER_PORT"].map((key) => env.findLast(({ name }) => name === key)?.value);
  return parts.every(Boolean) ? [parts.join(":")] : [];
}

function gpuResourcesOf({ spec }: Pod): ReadonlySet<string> {
  const names = [...spec.initContainers, ...spec.containers].flatMap(({ resources }) =>
    Object.keys(resources.limits),
  );
  return new Set(names.filter((name) => gpuResource.test(name)));
}

/** The pod's peak: each init container runs beside the sidecars before it, and the containers beside all sidecars. */
function effectiveRequest({ spec }: Pod, resource: string): number {
  const countOf = ({ resources }: z.infer<typeof containerSchema>): number =>
    Number(resources.limits[resource] ?? 0);
  let sidecars = 0;
  let initPeak = 0;
  for (const container of spec.initContainers) {
    initPeak = Math.max(initPeak, sidecars + countOf(container));
    if (container.restartPolicy === "Always") sidecars += countOf(container);
  }
  return Math.max(
    initPeak,
    spec.containers.reduce((sum, container) => sum + countOf(container), sidecars),
  );
}

/** GPUs per unit of the resource, from the node labels of GPU Feature Discovery. */
function shareOf(resource: string, labels: Readonly<Record<string, string>>): number {
  const name = resource.replace(/\.shared$/, "");
  // With the "single" MIG strategy, only the product label contains the profile.
  const device = migShare(`${name} ${labels[`${name}.product`] ?? ""}`);
  return device / Math.max(1, Number(labels[`${name}.replicas`]) || 1);
}
