import type { AskKubernetes } from "@ringrift/kubernetes-client";
import { z } from "zod";

const reviewSchema = z.object({ status: z.object({ allowed: z.boolean() }) });

/** Which of the cluster-wide permissions, such as `list pods`, the caller lacks. @throws SchedulerError */
export async function missingPermissions(
  ask: AskKubernetes,
  needed: readonly string[],
): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const permission of needed) {
    const [verb, resource] = permission.split(" ");
    const review = await ask(reviewSchema, "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", {
      method: "POST",
      body: { spec: { resourceAttributes: { verb, resource } } },
    });
    if (review?.status.allowed !== true) missing.push(permission);
  }
  return missing;
}
