import { join } from "node:path";
import { errorText, shellWord, slurmPath } from "@ringrift/protocol/internal";
import { type LocalNode, readLocalNode } from "@ringrift/scheduler/internal/local-node";
import type { MaintenanceOptions } from "../config/maintenance-options.ts";
import { enterHost, needsChroot, systemPath } from "./host-command.ts";

interface DrainProblem {
  /** False if Slurm could not be queried. */
  readonly isCertain: boolean;
  readonly summary: string;
  readonly nextStep: string;
}

/** Queries Slurm about this node. The check resolves to null if the node is drained and empty. */
export function createDrainCheck({
  hostRoot,
  nodeId,
}: Pick<MaintenanceOptions, "hostRoot" | "nodeId">): (signal: AbortSignal) => Promise<DrainProblem | null> {
  const path = slurmPath(`${process.env.PATH}:${systemPath}`);
  const own = { env: { ...process.env, PATH: path } };
  const hostPath = path.split(":").map((directory) => join(hostRoot, directory));
  // The host's commands come first, then this container's.
  const calls = needsChroot(hostRoot)
    ? [{ ...own, launcher: enterHost(hostRoot) }, own]
    : [{ env: { ...process.env, PATH: [...new Set([...hostPath, ...path.split(":")])].join(":") } }];
  let wasEmpty = false;
  return async (signal) => {
    const errors: unknown[] = [];
    for (const call of calls) {
      try {
        const problem = judge(await readLocalNode({ ...call, signal }, nodeId, !wasEmpty));
        wasEmpty = problem === null;
        return problem;
      } catch (error) {
        errors.push(error);
      }
    }
    return {
      isCertain: false,
      summary: `Failed to verify that the node is drained in Slurm. ${errorText(errors[0])}`,
      nextStep:
        "Check that scontrol works here and that RINGRIFT_NODE_ID is the node's name in Slurm. If the node is drained, add --assume-drained.",
    };
  };
}

function judge({ name, state, isDrained, hasJobs }: LocalNode): DrainProblem | null {
  if (!isDrained)
    return {
      isCertain: true,
      summary: `Node ${name} is not drained in Slurm (${state}).`,
      nextStep: `Drain it first: scontrol update NodeName=${shellWord(name)} State=DRAIN Reason=validation`,
    };
  if (!hasJobs) return null;
  return {
    isCertain: true,
    summary: `Node ${name} is not empty in Slurm (${state}).`,
    nextStep: "Wait for its running and suspended jobs to finish, then validate again.",
  };
}
