import { SchedulerError } from "@ringrift/protocol/internal";
import { matchNodes } from "../node-matches.ts";
import type { SlurmCall } from "./commands.ts";
import { hasState, isBusy } from "./node.ts";
import { readNodes } from "./queries.ts";
import { createSlurm } from "./slurm.ts";

export interface LocalNode {
  readonly name: string;
  /** As scontrol prints it. */
  readonly state: string;
  /** False for a node that is only DOWN, because it can return to service by itself. */
  readonly isDrained: boolean;
  /** Misses suspended jobs that this user cannot list, so the caller must also check the host's processes. */
  readonly hasJobs: boolean;
}

/**
 * Reads the Slurm node on which this process runs.
 *
 * @param checksSuspended Also queries the jobs, which is too expensive for polling.
 * @throws SchedulerError
 */
export async function readLocalNode(
  call: SlurmCall,
  nodeId: string,
  checksSuspended: boolean,
): Promise<LocalNode> {
  const nodes = await readNodes(call);
  const [name = ""] = matchNodes(nodes.keys(), [nodeId]).keys();
  const node = nodes.get(name);
  if (node === undefined)
    throw new SchedulerError(`Node ${nodeId} was not found.`, { code: "NODE_NOT_SCHEDULED" });
  const isDrained = hasState(node, "DRAIN");
  const found = checksSuspended && isDrained && !isBusy(node) ? await createSlurm(call).look(name) : null;
  return {
    name,
    state: node.states.join("+"),
    isDrained,
    hasJobs: isBusy(node) || Boolean(found?.drain?.jobs),
  };
}
