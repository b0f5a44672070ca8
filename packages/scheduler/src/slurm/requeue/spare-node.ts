import type { QueuedJob } from "../../job-control.ts";
import { runSlurm, type SlurmCall } from "../commands.ts";
import { readRow } from "./queue-rows.ts";

const requestFields = ["Feature", "tres-per-job", "tres-per-node", "tres-per-task"] as const;

export interface PartitionNode {
  /** As sinfo abbreviates it. A suffix such as `*` marks a node that is unreachable or powered down. */
  readonly state: string;
  readonly allocatedCpus: number;
  /** Its features and GRES types. */
  readonly offers: readonly string[];
}

/** What a job requests, and the nodes of its partition by name. */
export interface Placement {
  readonly cpus: number;
  readonly requested: readonly string[];
  readonly nodes: ReadonlyMap<string, PartitionNode>;
}

/** Null if the job does not exist. */
export async function readPlacement(call: SlurmCall, { id }: QueuedJob): Promise<Placement | null> {
  const row = await readRow(call, ["JobID", "Partition", "NumCPUs", ...requestFields], id);
  if (row === null) return null;
  const args = ["--Node", "--noheader", `--partition=${row.Partition}`, "--format=%N %t %C %f,%G"];
  const lines = (await runSlurm(call, "sinfo", "--local", ...args)).matchAll(/^(\S+) (\S+) (\d+)\S* (.*)/gm);
  return {
    cpus: Number(row.NumCPUs),
    requested: requestFields.flatMap((field) => (row[field] === "N/A" ? [] : namesIn(row[field]))),
    nodes: new Map(
      Array.from(lines, ([, name = "", state = "", cpus, text = ""]) => [
        name,
        { state, allocatedCpus: Number(cpus), offers: namesIn(text) },
      ]),
    ),
  };
}

/**
 * The replacements for one of the job's nodes: other nodes, in any state, with those of its features and GRES types
 * that the job requests. Slurm itself accepts an exclusion that leaves no node.
 */
export function spareNodes(
  { requested, nodes }: Placement,
  job: QueuedJob,
  faulty: string,
): readonly string[] {
  const needed = requested.filter((name) => nodes.get(faulty)?.offers.includes(name));
  const taken = new Set([faulty, ...job.nodes, ...job.excludedNodes]);
  return [...nodes].flatMap(([name, { offers }]) =>
    !taken.has(name) && needed.every((each) => offers.includes(each)) ? name : [],
  );
}

function namesIn(text: string): readonly string[] {
  return text.split(/[^\w.-]+/).filter((word) => /\D/.test(word));
}
