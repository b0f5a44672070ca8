import { z } from "zod";
import { hasKubernetes, type KubernetesEnv, loadCredentials } from "./credentials.ts";
import { askKubernetes } from "./kubernetes-api.ts";

const podSchema = z.object({ metadata: z.object({ labels: z.record(z.string(), z.string()).default({}) }) });

/**
 * The labels of a pod, from the cache of the API server. Null where this program has no account in Kubernetes.
 *
 * @param pod `namespace/name`
 * @throws SchedulerError
 */
export async function readPodLabels(
  pod: string,
  env: KubernetesEnv = process.env,
): Promise<Readonly<Record<string, string>> | null> {
  if (!hasKubernetes(env)) return null;
  const [namespace, name] = pod.split("/").map(encodeURIComponent);
  const found = await askKubernetes(await loadCredentials(env), (ask) =>
    ask(podSchema, `/api/v1/namespaces/${namespace}/pods/${name}?resourceVersion=0`, {
      accept: "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io",
    }),
  );
  return found?.metadata.labels ?? {};
}
