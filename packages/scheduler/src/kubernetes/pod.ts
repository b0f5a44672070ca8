// core: pure
import type { JobOwner } from "@ringrift/protocol";
import { plainText, podJobId, podJobName, rendezvousName } from "@ringrift/protocol/internal";
import { z } from "zod";

const gpuResource = /^nvidia\.com\/(?:gpu|mig-.+?)(?:\.shared)?$/;
/** Claims for multi-node NVLink, which hold no GPU. */
const channelClaim = /compute-?domain|imex/;
const slinkyWorker = "nodeset.slinky.slurm.net/pod-name";
const slinkyScalingMode = "nodeset.slinky.slurm.net/scaling-mode";
/** Slinky copies each state of the Slurm node to a pod condition with this prefix. */
const slinkyState = "SlurmNodeState";

export interface PodRules {
  /** Labels that identify a job. */
  readonly jobLabels: readonly string[];
  /** Labels, as `key` or `key=value`, that identify Slurm worker pods besides Slinky's. */
  readonly workerLabels: readonly string[];
}

/** A permanent pod that runs slurmd. It holds GPUs whether or not a Slurm job uses them. */
export interface SlurmWorker {
  /** The Kubernetes node. */
  readonly node: string;
  readonly slurmName: string;
  /** Its operator reports that the Slurm node has jobs or still accepts them. */
  readonly isActive: boolean;
}

/** The parts of a Pod that are kept in memory. */
export interface Pod {
  /** `namespace/name` */
  readonly name: string;
  readonly uid: string;
  readonly node: string;
  /** False for static, DaemonSet and Slurm worker pods, which run for as long as their node. */
  readonly isJob: boolean;
  readonly worker: SlurmWorker | null;
  /** Units by resource name. Null without GPU resources. */
  readonly gpus: { readonly owner: JobOwner; readonly units: ReadonlyMap<string, number> } | null;
  /** It may hold GPUs through Dynamic Resource Allocation. */
  readonly mayClaimGpus: boolean;
}

const text = z.string().default("");
const strings = z.record(z.string(), z.string()).default({});
const containerSchema = z.object({
  env: z.array(z.object({ name: z.string(), value: z.string().optional() })).default([]),
  restartPolicy: z.string().optional(),
  // An extended resource always has a limit, and its request must equal the limit.
  resources: z.object({ limits: strings }).default({ limits: {} }),
});
/** It also accepts a pod's metadata alone. */
const objectSchema = z.object({
  metadata: z.object({
    namespace: text,
    name: z.string(),
    uid: text,
    labels: strings,
    annotations: strings,
    ownerReferences: z.array(z.object({ kind: z.string() })).default([]),
  }),
  spec: z
    .object({
      nodeName: text,
      hostname: text,
      hostNetwork: z.boolean().default(false),
      containers: z.array(containerSchema).default([]),
      initContainers: z.array(containerSchema).default([]),
      resourceClaims: z.array(z.object({ name: text, resourceClaimTemplateName: text })).default([]),
    })
    .prefault({}),
  status: z.object({ conditions: z.array(z.object({ type: text, status: text })).default([]) }).prefault({}),
});
type PodObject = z.infer<typeof objectSchema>;

export function podSchema({ jobLabels, workerLabels }: PodRules): z.ZodType<Pod> {
  return objectSchema.transform((pod): Pod => {
    const { namespace, name, uid, annotations, ownerReferences } = pod.metadata;
    const worker = workerOf(pod, workerLabels);
    const units = new Map(Array.from(gpuResourcesOf(pod), (each) => [each, effectiveRequest(pod, each)]));
    return {
      name: `${namespace}/${name}`,
      uid,
      node: pod.spec.nodeName,
      isJob:
        worker === null &&
        annotations["kubernetes.io/config.mirror"] === undefined &&
        !ownerReferences.some(({ kind }) => kind === "DaemonSet" || kind === "Node"),
      worker,
      gpus: units.size === 0 ? null : { owner: ownerOf(pod, jobLabels), units },
      // A node offers its GPUs either as a resource or through claims.
      mayClaimGpus:
        ![...units.values()].some((count) => count > 0) &&
        pod.spec.resourceClaims.some(
          (claim) => !channelClaim.test(`${claim.name} ${claim.resourceClaimTemplateName}`),
        ),
    };
  });
}

function workerOf(
  { metadata, spec, status }: PodObject,
  workerLabels: readonly string[],
): SlurmWorker | null {
  const selectors = [slinkyWorker, ...workerLabels];
  const labels = Object.entries(metadata.labels).flatMap(([key, value]) => [key, `${key}=${value}`]);
  if (!labels.some((label) => selectors.includes(label))) return null;
  const usesNodeName = spec.hostNetwork && metadata.labels[slinkyScalingMode] !== "DaemonSet";
  const states = status.conditions.flatMap(({ type, status }) =>
    type.startsWith(slinkyState) && status === "True" ? type.slice(slinkyState.length) : [],
  );
  const isIdleAndDrained =
    states.includes("Drain") &&
    !states.some((state) => /^(?:Allocated|Mixed|Completing|Undrain)$/.test(state));
  return {
    node: spec.nodeName,
    slurmName: usesNodeName ? spec.nodeName : spec.hostname || metadata.name,
    isActive: states.length > 0 && !isIdleAndDrained,
  };
}

function ownerOf({ metadata, spec }: PodObject, jobLabels: readonly string[]): JobOwner {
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

function gpuResourcesOf({ spec }: PodObject): ReadonlySet<string> {
  const names = [...spec.initContainers, ...spec.containers].flatMap(({ resources }) =>
    Object.keys(resources.limits),
  );
  return new Set(names.filter((name) => gpuResource.test(name)));
}

/** The pod's peak: each init container runs beside the sidecars before it, and the containers beside all sidecars. */
function effectiveRequest({ spec }: PodObject, resource: string): number {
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
