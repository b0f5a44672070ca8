// core: pure
import type { Fault } from "./fault.ts";
import { xidOf } from "./summary-facts.ts";

/** Xid 74, or 144 to 150 from Blackwell on. A healthy GPU also logs some of these when its peer dies. */
export function isNvlinkXid(fault: Pick<Fault, "xid" | "summary">): boolean {
  const xid = xidOf(fault) ?? 0;
  return xid === 74 || (xid >= 144 && xid <= 150);
}
