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

/** Xid 74, or 144 to 150 from Blackwell on. A healthy GPU also logs some of these when its peer dies. */
export function isNvlinkXid(fault: Pick<Fault, "xid" | "summary">): boolean {
  const xid = xidOf(fault) ?? 0;
  return xid === 74 || (xid >= 144 && xid <= 150);
}
