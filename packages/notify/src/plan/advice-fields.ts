// core: pure
import type { Fault } from "@ringrift/protocol";

type AdviceFields = Pick<Fault, "action" | "drainAdvice" | "remedy" | "needsInspection" | "xid" | "gpuIndex">;

/** The fields from which advice is planned. Absent ones are undefined, so that they replace those of another alert. */
export function adviceFields(fault: AdviceFields): AdviceFields {
  const { action, drainAdvice, remedy, needsInspection, xid, gpuIndex } = fault;
  return { action, drainAdvice, remedy, needsInspection, xid, gpuIndex };
}
