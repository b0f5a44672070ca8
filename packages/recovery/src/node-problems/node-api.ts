import {
  type AskKubernetes,
  askKubernetes,
  type KubernetesEnv,
  readCredentials,
} from "@ringrift/kubernetes-client";
import { z } from "zod";
import type { NodeEvent } from "./alert-events.ts";
import type { NodeCondition } from "./condition-writes.ts";

/** Each call is one request. @throws SchedulerError */
export interface NodeRequests {
  /** @param from `next` of the previous page. It is empty before the first page and after the last. */
  list(from: string): Promise<{ readonly nodes: readonly NodeCondition[]; readonly next: string }>;
  /** Null if the Node does not exist. */
  read(name: string): Promise<NodeCondition | null>;
  /** False if the Node does not exist. */
  write(node: NodeCondition): Promise<boolean>;
  /** Does nothing if the Event exists. */
  create(event: NodeEvent, now: number): Promise<void>;
}

/** Runs requests on one connection, with one timeout for all of them. */
export type NodeApi = <T>(work: (requests: NodeRequests) => Promise<T>) => Promise<T>;

/** The chart's cleanup hook has the same name. */
const conditionType = "RingRiftDrainRecommended";
/** Only whole Nodes have conditions. Small pages keep their parsing from blocking the event loop. */
const pageSize = 100;

const secondsSchema = z
  .string()
  .nullish()
  .transform((time) => Date.parse(time ?? "") / 1000 || 0);
const conditionSchema = z.object({
  type: z.string().default(""),
  status: z.string().default(""),
  reason: z.string().default(""),
  message: z.string().default(""),
  lastTransitionTime: secondsSchema,
  lastHeartbeatTime: secondsSchema,
});
const nodeSchema = z
  .object({
    metadata: z.object({ name: z.string() }),
    status: z.object({ conditions: z.array(conditionSchema).default([]) }),
  })
  .transform(({ metadata: { name }, status: { conditions } }): NodeCondition => {
    const own = conditions.find(({ type }) => type === conditionType);
    if (own === undefined) return { name, condition: null };
    const { status, reason, message, lastTransitionTime: transitionAt, lastHeartbeatTime: heartbeatAt } = own;
    return { name, condition: { status, reason, message, transitionAt, heartbeatAt } };
  });
const pageSchema = z.object({
  metadata: z.object({ continue: z.string().default("") }),
  items: z.array(nodeSchema).nullable(),
});
const objectSchema = z.object({});

export function createNodeApi(env: KubernetesEnv = process.env): NodeApi {
  return async (work) => await askKubernetes(readCredentials(env), (ask) => work(requestsOf(ask)));
}

function requestsOf(ask: AskKubernetes): NodeRequests {
  return {
    list: async (from) => {
      const page = await ask(
        pageSchema,
        `/api/v1/nodes?limit=${pageSize}&continue=${encodeURIComponent(from)}`,
      );
      return { nodes: page?.items ?? [], next: page?.metadata.continue ?? "" };
    },
    read: (name) => ask(nodeSchema, `/api/v1/nodes/${encodeURIComponent(name)}`),
    write: async ({ name, condition }) => {
      const fields =
        condition === null
          ? { $patch: "delete" }
          : {
              status: condition.status,
              reason: condition.reason,
              message: condition.message,
              lastTransitionTime: timestamp(condition.transitionAt),
              lastHeartbeatTime: timestamp(condition.heartbeatAt),
            };
      const node = await ask(objectSchema, `/api/v1/nodes/${name}/status?fieldManager=ringrift-conditions`, {
        method: "PATCH",
        accept: "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io",
        // Merges by type, so other conditions are left alone.
        contentType: "application/strategic-merge-patch+json",
        body: { status: { conditions: [{ type: conditionType, ...fields }] } },
      });
      return node !== null;
    },
    create: async ({ name, nodeName, type, reason, message }, now) => {
      // Kubernetes keeps the Events of cluster-scoped objects in this namespace.
      await ask(objectSchema, "/api/v1/namespaces/default/events", {
        method: "POST",
        body: {
          metadata: { name },
          // The kubelet also uses the name as the UID, and `kubectl describe node` searches for that.
          involvedObject: { apiVersion: "v1", kind: "Node", name: nodeName, uid: nodeName },
          source: { component: "ringrift" },
          type,
          reason,
          message,
          count: 1,
          firstTimestamp: timestamp(now),
          lastTimestamp: timestamp(now),
        },
      });
    },
  };
}

function timestamp(seconds: number): string {
  return new Date(seconds * 1000).toISOString().replace(/\.\d+/, "");
}
