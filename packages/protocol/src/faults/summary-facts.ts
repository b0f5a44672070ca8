// core: pure
// The only parser of summaries. Events, and alerts that were stored before 0.4.0, have these facts only as text.
import type { Fault } from "./fault.ts";

export function xidOf({ xid, summary }: Pick<Fault, "xid" | "summary">): number | undefined {
  return xid ?? numberIn(summary, /\bXid (\d+)/);
}

export function gpuIndexOf({ gpuIndex, summary }: Pick<Fault, "gpuIndex" | "summary">): number | undefined {
  return gpuIndex ?? numberIn(summary, /\bGPU (\d+)\b(?!:\w)/);
}

/** The `reason` of a GPU_ERROR event without its GPU and process: "Xid 79, the GPU fell off the bus". */
export function xidDescription(reason: string): string {
  return reason.replace(/^\S+: /, "").split(/, process | \(GPU /)[0] ?? reason;
}

function numberIn(text: string, pattern: RegExp): number | undefined {
  const digits = pattern.exec(text)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
