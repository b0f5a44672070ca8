import { z } from "zod";
import { EtcdError } from "./elector-error.ts";
import { checkEndpoints } from "./endpoints.ts";
import type { EtcdAccess } from "./etcd-access.ts";
import { EtcdClient } from "./etcd-client.ts";
import { keysOf } from "./etcd-messages.ts";
import { EtcdRefusal } from "./etcd-refusal.ts";

const timeoutMs = 5_000;

const range = z.object({ response_range: z.object({ count: z.coerce.number().default(0) }) });
const response = z.object({
  header: z.object({ cluster_id: z.string() }),
  responses: z.tuple([range, range]),
});

interface EtcdCheck {
  /** Endpoints that did not respond, although another one did. */
  readonly unreachable: readonly string[];
  /** Whether a server currently leads under this cluster ID. */
  readonly hasLeader: boolean;
}

/**
 * Verifies that etcd has a quorum and grants read and write access to a cluster's prefix. Changes no key.
 *
 * @throws EtcdError if no endpoint responds, one rejects the request, or they belong to different etcd clusters
 */
export async function checkEtcd(
  endpoints: readonly string[],
  access: EtcdAccess,
  clusterId: string,
): Promise<EtcdCheck> {
  const results = await Promise.allSettled(
    checkEndpoints(endpoints).map((endpoint) => probe(endpoint, access, clusterId)),
  );
  const responses = results.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []));
  const errors = results.flatMap((each): unknown[] => (each.status === "rejected" ? [each.reason] : []));
  const refusal = errors.find((error) => error instanceof EtcdRefusal);
  const [first] = responses;
  if (first === undefined || refusal !== undefined) throw refusal ?? errors[0];
  const other = responses.find(({ etcdId }) => etcdId !== first.etcdId);
  if (other !== undefined)
    throw new EtcdError(`${first.endpoint} and ${other.endpoint} belong to different etcd clusters.`, {
      code: "ETCD_ENDPOINTS",
      nextStep: "Specify only members of one etcd cluster.",
    });
  return {
    unreachable: endpoints.filter((_, index) => results[index]?.status === "rejected"),
    hasLeader: first.hasLeader,
  };
}

async function probe(
  endpoint: string,
  access: EtcdAccess,
  clusterId: string,
): Promise<{ readonly endpoint: string; readonly etcdId: string; readonly hasLeader: boolean }> {
  const { leader } = keysOf(clusterId);
  const prefix = { key: btoa(`/ringrift/${clusterId}/`), range_end: btoa(`/ringrift/${clusterId}0`) };
  // etcd authorizes both branches, but a transaction without conditions never runs `failure`.
  const transaction = {
    success: [{ key: leader }, prefix].map((keys) => ({ request_range: { ...keys, count_only: true } })),
    failure: [{ request_put: { key: prefix.key } }],
  };
  const client = new EtcdClient({ endpoints: [endpoint], access, timeoutMs, now: () => performance.now() });
  try {
    const { body } = await client.post("/v3/kv/txn", transaction, new AbortController().signal);
    const { data } = response.safeParse(body);
    if (data === undefined)
      throw new EtcdRefusal(`${endpoint} is not an etcd v3 endpoint.`, {
        code: "ETCD_ENDPOINTS",
        nextStep: "Specify etcd's client URL, usually on port 2379.",
      });
    return {
      endpoint,
      etcdId: data.header.cluster_id,
      hasLeader: data.responses[0].response_range.count > 0,
    };
  } finally {
    client.close();
  }
}
