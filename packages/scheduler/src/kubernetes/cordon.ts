// core: pure
import type { Drain } from "@ringrift/protocol";
import { z } from "zod";
import type { DrainOrder } from "../adapter.ts";
import { markedReason, readReason } from "../drain-mark.ts";

/** The annotation that records when and why we cordoned a node. */
const markName = "ringrift.io/drained";
/** Our name in `managedFields`, where Kubernetes records the writer of each field. */
const fieldManager = "ringrift";

export const metadataSchema = z.object({
  name: z.string(),
  creationTimestamp: z.string().nullish(),
  deletionTimestamp: z.string().nullish(),
  uid: z.string().default(""),
  resourceVersion: z.string().default(""),
  annotations: z.record(z.string(), z.string()).default({}),
  labels: z.record(z.string(), z.string()).default({}),
  managedFields: z
    .array(
      z.object({
        manager: z.string().default(""),
        time: z.string().default(""),
        fieldsV1: z.object({ "f:spec": z.record(z.string(), z.unknown()).default({}) }).optional(),
      }),
    )
    .default([]),
});
type Metadata = z.infer<typeof metadataSchema>;
export type NodeVersion = Readonly<Pick<Metadata, "name" | "uid" | "resourceVersion">>;

function cordonWriters({ managedFields }: Metadata): Metadata["managedFields"] {
  return managedFields.filter(({ fieldsV1 }) => fieldsV1?.["f:spec"]["f:unschedulable"]);
}

/** `kubectl uncordon` leaves our annotation behind, so a cordon is ours only if we are the sole manager of the field. */
export function isOwnCordon(metadata: Metadata): boolean {
  const writers = cordonWriters(metadata);
  return writers.length > 0 && writers.every(({ manager }) => manager === fieldManager);
}

/** Reads who cordoned an unschedulable node. */
export function readCordon(metadata: Metadata): Drain {
  const { name, annotations } = metadata;
  const other = cordonWriters(metadata).find(({ manager }) => manager !== fieldManager);
  const [, at = "", text = ""] = /^(\S+) ?(.*)$/s.exec(annotations[markName] ?? "") ?? [];
  const isOurs = isOwnCordon(metadata);
  const since = Date.parse(isOurs ? at : (other?.time ?? "")) / 1000;
  return {
    node: name,
    scheduler: "kubernetes",
    ...(isOurs
      ? readReason(text, "")
      : { alert: null, by: (other?.manager ?? "").slice(0, 100), reason: "" }),
    since: Number.isNaN(since) ? null : since,
    jobs: null,
    jobIds: [],
  };
}

/** A patch that Kubernetes rejects if the node has changed since it was read. */
export interface NodeChange {
  readonly query: string;
  readonly contentType: string;
  readonly body: object;
}

/**
 * A server-side apply always records the field manager, even on a node without `managedFields`. The `uid` prevents it from
 * recreating a node that was just deleted.
 */
export function cordon(
  { name, uid, resourceVersion }: NodeVersion,
  order: DrainOrder,
  now: string,
): NodeChange {
  const annotations = { [markName]: `${now} ${markedReason(order)}` };
  const metadata = { name, uid, resourceVersion, annotations };
  return {
    query: `fieldManager=${fieldManager}&force=true`,
    contentType: "application/apply-patch+yaml",
    body: { apiVersion: "v1", kind: "Node", metadata, spec: { unschedulable: true } },
  };
}

/** Removes any manager's cordon. In a merge patch, null removes a field. */
export function uncordon({ resourceVersion }: NodeVersion): NodeChange {
  const metadata = { resourceVersion, annotations: { [markName]: null } };
  return {
    query: `fieldManager=${fieldManager}`,
    contentType: "application/merge-patch+json",
    body: { metadata, spec: { unschedulable: null } },
  };
}
