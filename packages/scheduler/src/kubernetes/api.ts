import { type AskKubernetes, askKubernetes, type KubernetesEnv } from "@ringrift/kubernetes-client";
import { loadCredentials } from "@ringrift/kubernetes-client/internal";
import { z } from "zod";
import { type KubernetesNode, nodeSchema } from "./node.ts";

const reviewSchema = z.object({ status: z.object({ allowed: z.boolean() }) });

/** Runs requests on one connection, with one timeout for all of them. @throws SchedulerError */
export async function withApi<T>(
  env: KubernetesEnv,
  work: (request: AskKubernetes) => Promise<T>,
): Promise<T> {
  return await askKubernetes(await loadCredentials(env), work);
}

/** Null only if the API server reports this Node as not found. Node names are lowercase, even if the hostname is not. */
export function readNode(request: AskKubernetes, name: string): Promise<KubernetesNode | null> {
  return request(nodeSchema, `/api/v1/nodes/${encodeURIComponent(name.toLowerCase())}`);
}

/**
 * Which of the cluster-wide permissions, such as `list pods`, the caller lacks. A review distinguishes a missing
 * permission from an expired token, and adds no denials to the audit log.
 *
 * @throws SchedulerError
 */
export function missingPermissions(
  env: KubernetesEnv,
  needed: readonly string[],
): Promise<readonly string[]> {
  return withApi(env, async (request) => {
    const missing: string[] = [];
    for (const permission of needed) {
      const [verb, resource] = permission.split(" ");
      const review = await request(reviewSchema, "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", {
        method: "POST",
        body: { spec: { resourceAttributes: { verb, resource } } },
      });
      if (review?.status.allowed !== true) missing.push(permission);
    }
    return missing;
  });
}
