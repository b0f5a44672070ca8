import type { QueuedJob } from "../../job-control.ts";
import { runSlurm, type SlurmCall } from "../commands.ts";
import { readRow } from "./queue-rows.ts";

const requestFields = ["Feature", "tres-per-job", "tres-per-node", "tres-per-task"] as const;

/**
 * Whether the job's partition has a replacement for one of its nodes: another node, in any state, with those of its
 * features and GRES types that the job requests. Slurm itself accepts an exclusion that leaves no node.
 */
export async function hasSpareNode(call: SlurmCall, job: QueuedJob, faulty: string): Promise<boolean> {
  const row = await readRow(call, ["JobID", "Partition", ...requestFields], job.id);
  if (row === null) return true;
  const args = ["--Node", "--noheader", `--partition=${row.Partition}`, "--format=%N %f,%G"];
  const output = await runSlurm(call, "sinfo", "--local", ...args);
  const offers = new Map(
    Array.from(output.matchAll(/^(\S+) (.*)/gm), ([, name = "", text = ""]) => [name, namesIn(text)]),
  );
  const requested = requestFields.flatMap((field) => (row[field] === "N/A" ? [] : namesIn(row[field])));
  const needed = requested.filter((name) => offers.get(faulty)?.includes(name));
  for (const name of [faulty, ...job.nodes, ...job.excludedNodes]) offers.delete(name);
  return [...offers.values()].some((offer) => needed.every((name) => offer.includes(name)));
}

function namesIn(text: string): readonly string[] {
  return text.split(/[^\w.-]+/).filter((word) => /\D/.test(word));
}
