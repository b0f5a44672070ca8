// core: pure
import { asksForDrain } from "../faults/drain-advice.ts";
import type { Fault } from "../faults/fault.ts";
import type { JobKind } from "../messages/node-job.ts";
import type { Drain, Scheduler } from "../messages/recovery.ts";
import { shellWord } from "../untrusted/shell-word.ts";

/** Who started these jobs; null while there are none of a known scheduler. */
export function schedulerOfJobs(jobs: Iterable<{ readonly kind: JobKind }>): Scheduler | null {
  for (const { kind } of jobs) if (kind === "slurm" || kind === "kubernetes") return kind;
  return null;
}

/** For a part, node or server that is gone for good: nobody should type it before that is certain. */
const endsTheFault = /^ringrift (?:accept|retire|forget|servers (?:replace|remove|reset))\b/;

/** What to type for the first step of the fault's action; null where that is not one command, or where all nodes are drained already. None ends work that runs. */
export function nextCommand(
  { action, drainAdvice, summary }: Pick<Fault, "action" | "drainAdvice" | "summary">,
  nodes: readonly string[],
  scheduler: Scheduler | null,
  drains: readonly Pick<Drain, "node" | "state">[] = [],
): string | null {
  if (asksForDrain({ action, drainAdvice }) && scheduler !== null) {
    const working = nodes.filter(
      (node) => !drains.some((drain) => drain.node === node && drain.state === undefined),
    );
    if (working.length === 0) return null;
    if (scheduler === "slurm")
      return `scontrol update nodename=${shellWord(working.join())} state=drain reason=${shellWord(summary)}`;
    // Not "kubectl drain", which ends the pods that run.
    return `kubectl cordon ${working.map((node) => shellWord(node.toLowerCase())).join(" ")}`;
  }
  const [command = null] = [...action.matchAll(/`([^`]+)`/g)].flatMap(([, text = ""]) =>
    endsTheFault.test(text) ? [] : text,
  );
  const [node = ""] = nodes;
  if (command === null || !/\bNODE\b/.test(command)) return command;
  return nodes.length === 1 ? command.replace(/\bNODE\b/, () => shellWord(node)) : null;
}
