import type { OpenFault } from "@ringrift/protocol";
import { severityTones, type Tone } from "./table.ts";

/** A fault that was repaired has no colour. */
export function faultTone({ severity, backSeconds }: OpenFault): Tone {
  return backSeconds === undefined ? severityTones[severity] : "dim";
}
