import { hostname } from "node:os";
import { createProgramRunner } from "@ringrift/probe-kit/internal";
import { shellWord } from "@ringrift/protocol/internal";
import type { MaintenanceOptions } from "../config/maintenance-options.ts";
import { textLines } from "../validation/core/result-text.ts";
import { hostCommand } from "./host-command.ts";

interface DrainProblem {
  /** False if Slurm could not be asked. */
  readonly isCertain: boolean;
  readonly summary: string;
  readonly nextStep: string;
}

const slurmDirectories = ["/opt/slurm/bin", "/cm/shared/apps/slurm/current/bin"];
const timeoutMs = 10_000;

/** Asks Slurm about this node. The check resolves to null if the node is drained and empty. */
export function createDrainCheck({
  hostRoot,
  nodeId,
}: Pick<MaintenanceOptions, "hostRoot" | "nodeId">): (signal: AbortSignal) => Promise<DrainProblem | null> {
  const [program, ...prefix] = hostCommand(hostRoot, "scontrol", slurmDirectories) ?? [];
  if (program === undefined) return async () => unverified("scontrol was not found");
  const scontrol = createProgramRunner({
    program,
    processName: null,
    timeoutMs,
    nowSeconds: () => performance.now() / 1000,
  });
  // Slurm usually knows a node by its short hostname.
  let names = [...new Set([nodeId, nodeId === hostname() ? nodeId.replace(/\..*/, "") : nodeId])];
  return async (signal) => {
    let cause = "scontrol did not respond";
    for (const name of names) {
      const run = await scontrol([...prefix, "--all", "show", "node", name], signal).catch(() => null);
      if (run?.kind !== "exited") break;
      const state = /^ *State=(\S+)/m.exec(run.stdout)?.[1];
      if (run.code === 0 && state !== undefined) {
        names = [name];
        return judgeState(name, state);
      }
      cause = textLines(`${run.stdout}\n${run.stderr}`).at(-1) ?? `scontrol exited with code ${run.code}`;
    }
    return unverified(cause);
  };
}

function judgeState(node: string, state: string): DrainProblem | null {
  const flags: readonly string[] = state.match(/[A-Z_]+/g) ?? [];
  // A node that is only DOWN can return to service by itself.
  if (!flags.includes("DRAIN"))
    return {
      isCertain: true,
      summary: `Node ${node} is not drained in Slurm (${state}).`,
      nextStep: `Drain it first: scontrol update NodeName=${shellWord(node)} State=DRAIN Reason=validation`,
    };
  if (["IDLE", "DOWN"].includes(flags[0] ?? "") && !flags.includes("COMPLETING")) return null;
  return {
    isCertain: true,
    summary: `Node ${node} is not empty in Slurm (${state}).`,
    nextStep: "Wait for its jobs to finish, then validate again.",
  };
}

function unverified(cause: string): DrainProblem {
  return {
    isCertain: false,
    summary: `Failed to verify that the node is drained in Slurm: ${cause}.`,
    nextStep:
      "Check that scontrol works here and that RINGRIFT_NODE_ID is the node's name in Slurm. If the node is drained, add --assume-drained.",
  };
}
