import type { QueuedJob } from "../../job-control.ts";
import { runSlurm, type SlurmCall } from "../commands.ts";
import { readRow } from "./queue-rows.ts";
import type { Placement } from "./spare-node.ts";

const requestFields = ["Feature", "tres-per-job", "tres-per-node", "tres-per-task"] as const;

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

function namesIn(text: string): readonly string[] {
  return text.split(/[^\w.-]+/).filter((word) => /\D/.test(word));
}
