import { askKubernetes, hasKubernetes, type KubernetesEnv } from "@ringrift/kubernetes-client";
import { loadCredentials } from "@ringrift/kubernetes-client/internal";
import type { JobEnd } from "./job-end.ts";
import { combinePodEnds, type PodEnd, podEnd, podSchema } from "./pod-end.ts";

const maxContainers = 8;

/** How a container of the pod `namespace/name` ended; null if that is unknown. */
export type ReadPodEnd = (pod: string, containerId: string) => Promise<PodEnd | null>;

/** Null if the container is still running, its pod is gone, or there are no credentials. @throws SchedulerError */
export async function readPodEnd(
  pod: string,
  containerId: string,
  env: KubernetesEnv = process.env,
): Promise<PodEnd | null> {
  if (!hasKubernetes(env)) return null;
  const [namespace, name] = pod.split("/").map(encodeURIComponent);
  const found = await askKubernetes(await loadCredentials(env), (ask) =>
    ask(podSchema, `/api/v1/namespaces/${namespace}/pods/${name}?resourceVersion=0`),
  );
  return found && podEnd(found, containerId);
}

/** @param pods The pods of a job on this node, by container ID. */
export async function readPodsEnd(
  pods: ReadonlyMap<string, string>,
  read: ReadPodEnd,
): Promise<JobEnd | "none"> {
  const containers = [...pods].filter(([id, pod]) => id !== "" && pod !== "").slice(0, maxContainers);
  // Without the API, the output and the node's faults still give a verdict.
  return combinePodEnds(await Promise.all(containers.map(([id, pod]) => read(pod, id).catch(() => null))));
}
