import { ask, firingAlerts, savedView, startBadCluster } from "@ringrift/e2e/bad-nodes";
import type { Member } from "@ringrift/e2e/cluster";
import { waitFor } from "@ringrift/e2e/program";
import type { LeaderAnswer } from "@ringrift/protocol/internal";
import type { Figure } from "../figure.ts";
import { processCost } from "../process-cost.ts";
import { sleep } from "../timed.ts";

const nodes = 3_000;
/** Longer than the time between two saves of a server. */
const measureMs = 12_000;

/** Three servers and bad nodes whose faults all differ: what the other servers know, and what that costs. */
export async function run(): Promise<Figure[]> {
  const { cluster, leader, others } = await startBadCluster(nodes);
  try {
    const cpuSeconds = (): number[] =>
      [leader, others[1]].map(({ program }) => processCost(program.pid).cpuSeconds);
    const ids = new Set((await firingAlerts(leader)).map(({ id }) => id));
    const alertsKnown = async (): Promise<number> => {
      const lists = await Promise.all(others.map(firingAlerts));
      return Math.min(...lists.map((alerts) => alerts.filter(({ id }) => ids.has(id)).length));
    };
    const leadership = (server: Member): Promise<LeaderAnswer> => ask(server, "/v1/leader");
    const { epoch } = await leadership(leader);
    const before = cpuSeconds();
    await sleep(measureMs);
    const [ofLeader = 0, ofOther = 0] = cpuSeconds().map(
      (now, at) => (now - (before[at] ?? 0)) / (measureMs / 1000),
    );
    const note = `the epoch went from ${epoch} to ${(await leadership(leader)).epoch}`;
    const known = await alertsKnown();
    const nodesKnown = Math.min(...others.map((server) => savedView(server).nodes));
    const { bytes } = savedView(others[1]);
    await leader.program.kill("SIGKILL");
    await waitFor("the next leader", async () => {
      const { leaderId } = await leadership(others[1]);
      return leaderId === leader.id ? null : leaderId;
    });
    await sleep(3_000);
    const percent = (count: number): Pick<Figure, "unit" | "value"> => ({
      unit: "%",
      value: (100 * count) / nodes,
    });
    const name = `view_${nodes}_bad_nodes`;
    return [
      { name: `${name}_nodes_known`, ...percent(nodesKnown) },
      { name: `${name}_alerts_known`, ...percent(known) },
      { name: `${name}_alerts_kept_by_next_leader`, ...percent(await alertsKnown()) },
      { name: `${name}_kb`, unit: "KB", value: bytes / 1000 },
      { name: `${name}_leader_cpu_cores`, unit: "cores", value: ofLeader, note },
      { name: `${name}_other_server_cpu_cores`, unit: "cores", value: ofOther },
    ];
  } finally {
    await cluster.stop();
  }
}
