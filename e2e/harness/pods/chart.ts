import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { condaPrograms } from "../services/conda.ts";

export function helm(command: string, ...args: readonly string[]): string {
  const program = join(condaPrograms("kubernetes"), "helm");
  const chart = join(import.meta.dirname, "../../../deploy/kubernetes");
  return execFileSync(program, [command, "ringrift", chart, ...args], { encoding: "utf8", stdio: "pipe" });
}

/** The manifest that `kubectl apply` or Argo CD gets. */
export const render = (...args: readonly string[]): string => helm("template", ...args);
