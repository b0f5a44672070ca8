import type { AskKubernetes, KubernetesEnv } from "@ringrift/kubernetes-client";
import { z } from "zod";
import { readNode, withApi } from "./api.ts";
import { conditionType, type KubernetesNode } from "./node.ts";

type NodeCondition = Pick<KubernetesNode, "name" | "condition">;

export interface NodeEvent {
  /** The API server rejects a second Event with this name. */
  readonly name: string;
  readonly nodeName: string;
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
}

/** Each call is one request. @throws SchedulerError */
export interface NodeRequests {
  /** Null if the Node does not exist. */
  read(name: string): Promise<NodeCondition | null>;
  /** False if the Node does not exist. */
  write(node: NodeCondition): Promise<boolean>;
  /** Does nothing if the Event exists. */
  create(event: NodeEvent, now: number): Promise<void>;
}

/** Publishes to Nodes without affecting scheduling. @throws SchedulerError */
export interface NodeApi {
  list(): Promise<readonly NodeCondition[]>;
  /** Much cheaper than `list` if Nodes cannot be watched. */
  names(): Promise<readonly string[]>;
  /** Runs requests on one connection, with one timeout for all of them. */
  batch<T>(work: (requests: NodeRequests) => Promise<T>): Promise<T>;
}

const objectSchema = z.object({});

export function createNodeApi(env: KubernetesEnv, lists: Omit<NodeApi, "batch">): NodeApi {
  return { ...lists, batch: (work) => withApi(env, (request) => work(requestsOf(request))) };
}

function requestsOf(request: AskKubernetes): NodeRequests {
  return {
    read: (name) => readNode(request, name),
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
      const node = await request(
        objectSchema,
        `/api/v1/nodes/${name}/status?fieldManager=ringrift-conditions`,
        {
          method: "PATCH",
          accept: "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io",
          // Merges by type, so other conditions are left alone.
          contentType: "application/strategic-merge-patch+json",
          body: { status: { conditions: [{ type: conditionType, ...fields }] } },
        },
      );
      return node !== null;
    },
    create: async ({ name, nodeName, type, reason, message }, now) => {
      // Kubernetes keeps the Events of cluster-scoped objects in this namespace.
      await request(objectSchema, "/api/v1/namespaces/default/events", {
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
