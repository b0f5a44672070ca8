import type { QueuedJob } from "../../job-control.ts";
import { isOutage, type SlurmCall, slurmRecords } from "../commands.ts";
import { scope } from "../queries.ts";

/** A node that the job excludes or requires, and that is known to be deleted. Only such a job costs a query. */
export async function findDeletedNode(call: SlurmCall, job: QueuedJob): Promise<string | undefined> {
  const missing = new Set([...job.excludedNodes, ...job.requiredNodes]);
  if (missing.size === 0) return undefined;
  const commandLine = ["scontrol", ...scope, "--future", "--oneliner", "show", "nodes"];
  let hasNodes = false;
  try {
    for await (const line of slurmRecords(call, commandLine, "\n")) {
      const name = /^NodeName=(\S+)/.exec(line)?.[1];
      hasNodes ||= name !== undefined;
      missing.delete(name ?? "");
    }
  } catch (error) {
    if (isOutage(error)) throw error;
    return undefined;
  }
  return hasNodes ? [...missing][0] : undefined;
}
