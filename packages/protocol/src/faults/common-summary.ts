// core: pure
import type { Fault } from "./fault.ts";
import { catalogEntry } from "./fault-catalog.ts";
import { xidOf } from "./summary-facts.ts";

type Summarized = Pick<Fault, "kind" | "subject" | "summary" | "xid">;

/** A summary that is true for all these faults, which have the same cause: "GPU lost (Xid 79)", "Disk full (/data)". */
export function commonSummary(faults: readonly Summarized[]): string {
  const [first] = faults;
  if (first === undefined) return "";
  const { kind, subject, summary } = first;
  if (faults.every((fault) => fault.summary === summary)) return summary;
  const title = catalogEntry(kind)?.title ?? kind.replace(/^custom:/, "");
  const xid = commonXid(faults);
  const component = /^(?!gpu:)\w+:(.+)/.exec(subject)?.[1];
  const detail = xid === undefined ? component : `Xid ${xid}`;
  return detail === undefined ? title : `${title} (${detail})`;
}

/** Undefined unless all faults have the same Xid. */
export function commonXid(faults: readonly Summarized[]): number | undefined {
  const [xid, ...others] = new Set(faults.map(xidOf));
  return others.length === 0 ? xid : undefined;
}
