import { expandNodeList, type TopologyLabels } from "@ringrift/protocol/internal";
import { notConfigured } from "./access.ts";
import { failedWith, runSlurm, type SlurmCall } from "./commands.ts";

/** The default topology, by node name. Null if Slurm is not configured. @throws SchedulerError */
export async function readTopology(call: SlurmCall): Promise<ReadonlyMap<string, TopologyLabels> | null> {
  try {
    // During an outage, scontrol exits with 0 and prints no records, as it does without a topology plugin.
    return parseTopology(
      await runSlurm({ ...call, failsOn: /slurm_load_topo/ }, "scontrol", "show", "topology"),
    );
  } catch (error) {
    if (failedWith(error, notConfigured)) return null;
    throw error;
  }
}

/** A base block is a `rack`, and a node's leaf switches together are its `switch`. Other records are ignored. */
export function parseTopology(output: string): ReadonlyMap<string, TopologyLabels> {
  const found = new Map<string, TopologyLabels>();
  for (const line of output.split("\n").sort()) {
    const [, leaf, block] = /^SwitchName=(\S+) Level=0 |^BlockName=(\S+) /.exec(line) ?? [];
    const nodes = / Nodes=(?!\(null\))(\S+)/.exec(line)?.[1];
    const value = leaf ?? block;
    if (value === undefined || nodes === undefined) continue;
    const name = leaf === undefined ? "rack" : "switch";
    for (const node of expandNodeList(nodes)) {
      const labels = found.get(node) ?? {};
      found.set(node, { ...labels, [name]: name in labels ? `${labels[name]}:${value}` : value });
    }
  }
  return found;
}
