import type { ClusterState } from "@ringrift/cluster-state/internal";
import type { AlertRow, PastJob } from "@ringrift/protocol";
import { isSharedFault, memberKindOf, sharedWindowSeconds } from "@ringrift/protocol/internal";
import { readResolvedAlerts } from "../alerts/resolved-alerts.ts";

/** A job can fail before a check finds the fault. */
const detectionSeconds = 120;
/** PyTorch's default NCCL timeout. */
const timeoutSeconds = 600;

/** Returns a test for the jobs of a period that failed on a node during its shared incident or group outage. */
export async function readSharedFailures(
  cluster: Pick<ClusterState, "alerts" | "events">,
  { since, until }: { readonly since: number; readonly until: number },
): Promise<(job: PastJob) => boolean> {
  const current = cluster.alerts() ?? [];
  async function read(kind: string): Promise<readonly AlertRow[]> {
    const { rows } = await readResolvedAlerts(cluster.events, since - timeoutSeconds, { kind });
    return [...current, ...rows].filter(
      (alert) => alert.kind === kind && alert.since - detectionSeconds < until,
    );
  }
  const parents = [...(await read("shared_fault")), ...(await read("nodes_down_together"))];
  const fired = parents.filter(({ state }) => state !== "pending");
  const incidents = fired.filter(isSharedFault);
  const outages = fired.filter((alert) => !isSharedFault(alert));
  const ids = new Set<string | null>(incidents.map(({ id }) => id));
  const kinds = new Set(incidents.map(({ subject }) => memberKindOf(subject)));
  const members = (await Promise.all([...kinds].map(read)))
    .flat()
    .filter(({ explainedBy }) => ids.has(explainedBy));
  const byNode = Map.groupBy(members, ({ node }) => node);
  return ({ diagnosis, endedAt }) => {
    const isDuring = (from: number, to: number): boolean =>
      endedAt >= from - detectionSeconds && endedAt <= to;
    const own = byNode.get(diagnosis?.node ?? null) ?? [];
    if (own.some((alert) => isDuring(alert.since, (alert.resolvedAt ?? endedAt) + timeoutSeconds)))
      return true;
    // The members of an outage are not recorded, so the time decides.
    return (
      diagnosis?.verdict === "node" &&
      outages.some((alert) => isDuring(alert.since, alert.since + sharedWindowSeconds))
    );
  };
}
