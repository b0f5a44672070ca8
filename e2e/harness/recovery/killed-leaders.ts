import { now } from "@ringrift/health-server/test-kit";
import { recoveryLimits } from "@ringrift/recovery/internal";
import { seededRandom } from "../quiet/seeded-random.ts";
import { VirtualRepairs } from "./virtual-repairs.ts";

export interface KilledLeaders {
  readonly killed: number;
  /** Repeated drains and undrains of a node. */
  readonly twice: readonly string[];
  /** Nodes that were not drained for a lost GPU, or stayed drained after it recovered. */
  readonly forgotten: readonly string[];
}

/** Long enough for many consecutive leaders to be killed. */
const timeoutSeconds = 20_000;
/** Stays within the hourly drain limit. */
const gapSeconds = 600;

/**
 * One node after another loses a GPU and recovers, in virtual time. Leaders are killed during scheduler calls, which may or
 * may not have taken effect, and half of them lose their last update.
 */
export async function killLeaders(count: number, seed: number): Promise<KilledLeaders> {
  const random = seededRandom(seed);
  // Each node accounts for several kills.
  const cluster = new VirtualRepairs(Math.ceil(count / 2), recoveryLimits);
  const { slurm } = cluster;
  const forgotten: string[] = [];
  let killed = 0;
  cluster.setPolicy("act");
  cluster.onCall = (call) => {
    if (call === "list" || killed === count || random() > 0.3) return;
    killed += 1;
    cluster.killLeader(random() < 0.5 ? 1 : 0);
  };
  try {
    for (const node of cluster.nodes) {
      if (killed === count) break;
      const isDrained = (): boolean => slurm.isDrained(node.id);
      node.faultSince = now();
      await cluster.run(timeoutSeconds, isDrained);
      if (!isDrained()) forgotten.push(`${node.id} was not drained`);
      node.faultSince = null;
      await cluster.run(timeoutSeconds, () => !isDrained());
      if (isDrained()) forgotten.push(`${node.id} stayed drained`);
      await cluster.run(gapSeconds);
    }
  } finally {
    await cluster.stop();
  }
  const actions = slurm.calls.flatMap(({ act, node }) =>
    act === "drain" || act === "undrain" ? `${act} ${node}` : [],
  );
  return { killed, twice: actions.filter((action, index) => actions.indexOf(action) < index), forgotten };
}
