import {
  type AskKubernetes,
  askKubernetes,
  type KubernetesEnv,
  readCredentials,
} from "@ringrift/kubernetes-client";
import { SchedulerError } from "@ringrift/protocol/internal";
import { z } from "zod";
import { missingPermissions } from "../kubernetes/permissions.ts";
import {
  type AllocationSource,
  queryTimeoutMs,
  type SchedulerAllocations,
  type SchedulerNode,
} from "./allocation-source.ts";
import { allocationsOf, mayHoldGpus, nodeRowSchema, type Pod, podSchema } from "./kubernetes-pods.ts";

/** A page is parsed synchronously. This many pods take a few megabytes. */
const pageSize = 250;
const activePods = "spec.nodeName!=,status.phase!=Succeeded,status.phase!=Failed";
const table = "application/json;as=Table;v=v1;g=meta.k8s.io";

const metadata = z.object({ continue: z.string().default("") });
const podPage = z.object({ metadata, items: z.array(podSchema).nullable() });
const nodePage = z.object({ metadata, rows: z.array(nodeRowSchema).nullable() });

export function createKubernetesSource(env: KubernetesEnv, jobLabels: readonly string[]): AllocationSource {
  return async () =>
    await askKubernetes(readCredentials(env), (ask) => query(ask, jobLabels), queryTimeoutMs);
}

async function query(ask: AskKubernetes, jobLabels: readonly string[]): Promise<SchedulerAllocations> {
  // A review distinguishes a missing permission from an expired token, and adds no denials to the audit log.
  const missing = await missingPermissions(ask, ["list nodes", "list pods"]);
  if (missing.length > 0)
    return {
      isConnected: false,
      problem: `The server lacks Kubernetes permissions to read GPU allocations: ${missing.join(", ")}. Set the Helm values servers.readNodes and servers.readPods to true, or add the permissions to its ClusterRole.`,
    };
  const pods: Pod[] = [];
  for await (const { items } of pages(ask, podPage, `pods?fieldSelector=${encodeURIComponent(activePods)}`))
    for (const pod of items ?? []) if (mayHoldGpus(pod)) pods.push(pod);
  const podsByNode = Map.groupBy(pods, ({ spec }) => spec.nodeName);
  const nodes = new Map<string, SchedulerNode>();
  for await (const { rows } of pages(ask, nodePage, "nodes?includeObject=Metadata", table))
    for (const row of rows ?? []) {
      const { name } = row.object.metadata;
      nodes.set(name, allocationsOf(row, podsByNode.get(name) ?? [], jobLabels));
    }
  return { isConnected: true, nodes };
}

/** Sets no resourceVersion, because with 0 the API server ignores the limit. */
async function* pages<Page extends { readonly metadata: z.infer<typeof metadata> }>(
  ask: AskKubernetes,
  schema: z.ZodType<Page>,
  list: string,
  accept = "application/json",
): AsyncGenerator<Page> {
  let token = "";
  do {
    const page = await ask(
      schema,
      `/api/v1/${list}&limit=${pageSize}&continue=${encodeURIComponent(token)}`,
      { accept },
    );
    if (page === null)
      throw new SchedulerError("Kubernetes returned an incomplete list.", { code: "SCHEDULER_FAILED" });
    yield page;
    token = page.metadata.continue;
  } while (token !== "");
}
