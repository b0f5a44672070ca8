import { readdirSync } from "node:fs";
import { parseProcessState } from "@ringrift/files/internal";
import { readRecord } from "../owners/process-owners.ts";
import type { Kinship } from "./printing-ranks.ts";

const maxThreads = 512;

export function readKinship(procRoot: string, pid: number): Kinship {
  const stateOf = (id: number | undefined) => parseProcessState(readRecord(`${procRoot}/${id}/stat`));
  const parent = stateOf(stateOf(pid)?.parent);
  return {
    parent: parent !== null && /^(?:python|pt_)/.test(parent.name) ? parent.pid : undefined,
    hasProcessGroup: hasProcessGroup(`${procRoot}/${pid}/task`),
  };
}

function hasProcessGroup(tasks: string): boolean | null {
  try {
    return readdirSync(tasks)
      .slice(0, maxThreads)
      .some((thread) => /nccl|gloo/i.test(readRecord(`${tasks}/${thread}/comm`)));
  } catch {
    return null;
  }
}
