import { ruleOf } from "../rules/catalog.ts";
import type { ScannedFinding } from "./scanned-finding.ts";
import type { RaisedException } from "./tracebacks.ts";

/** Code catches these routinely, so they say little when another exception follows. */
const controlFlow =
  /^(?:KeyError|AttributeError|ImportError|ModuleNotFoundError|StopIteration|FileNotFoundError|FileExistsError)$/;

function isGeneric(finding: ScannedFinding): boolean {
  return ["exception", "exception_message", "unclassified_error", "communication_error"].includes(
    finding.rule,
  );
}

/** Reduces two chained exceptions to the one that tells more. The later one decides whether the process died. */
export function mergeChain(
  earlier: ScannedFinding,
  later: ScannedFinding,
  { chain, message }: RaisedException,
): ScannedFinding {
  const [earlierRole, laterRole] = [ruleOf(earlier)?.role, ruleOf(later)?.role];
  let keepsEarlier: boolean;
  if (laterRole === "exit") keepsEarlier = true;
  else if (later.rule === "service_error" && earlierRole === "consequence") keepsEarlier = false;
  // A report of several lines wraps its cause.
  else if (chain === "from" && message.startsWith("\n") && isGeneric(later)) keepsEarlier = true;
  else if (earlier.rule === "gpu_occupied") keepsEarlier = true;
  else if (laterRole === "cause" && !isGeneric(later))
    keepsEarlier = earlierRole === "cause" && !isGeneric(earlier);
  else if (earlier.rule === "exception")
    // Cleanup code that fails while a bug unwinds the stack does not replace the bug.
    keepsEarlier =
      chain === "handling" && laterRole === "consequence" && !controlFlow.test(earlier.exception ?? "");
  else keepsEarlier = earlierRole !== "exit" && (earlier.rule !== "unclassified_error" || isGeneric(later));
  const chosen = keepsEarlier ? earlier : later;
  const location = chosen.location ?? earlier.location ?? later.location;
  const kept = { ...chosen, ...(location && { location }), ...(later.script && { script: later.script }) };
  return later.severity === undefined ? kept : { ...kept, severity: later.severity };
}
