// core: pure

import type { Fault, OpenFault } from "@ringrift/protocol";
import {
  clip,
  commonSummary,
  maxTextLength,
  type Remedy,
  remedyOf,
  remedyText,
  withPlaceholders,
} from "@ringrift/protocol/internal";

interface NodeFault {
  readonly id: string | null;
  readonly fault: OpenFault;
}

/** One fault for several nodes. Its advice has the placeholders NODE and BUS_ID, so it is valid for each of them. */
export function commonFault(first: NodeFault, all: readonly NodeFault[]): OpenFault {
  const { evidence: _, gpuIndex, ...fault } = first.fault;
  const faults = all.map((each) => each.fault);
  const isCommon = (field: keyof Fault): boolean =>
    faults.every((each) => each[field] === first.fault[field]);
  const remedy = generalRemedy(first);
  const summaries = all.map((each) => `${each.id}: ${each.fault.summary}`);
  return {
    ...fault,
    subject: isCommon("subject") ? fault.subject : "gpu:BUS_ID",
    summary: commonSummary(faults),
    action: clip(remedyText(remedy), maxTextLength),
    remedy,
    ...(gpuIndex !== undefined && isCommon("gpuIndex") && { gpuIndex }),
    ...(!isCommon("summary") && { evidence: clip(summaries.join("; "), maxTextLength) }),
  };
}

/** A remedy that was parsed from an action names its node and GPU. */
export function generalRemedy({ id, fault }: NodeFault): Remedy {
  const general = (text: string): string => withPlaceholders(text, id, fault.subject);
  return remedyOf(fault).map(({ type, text, command }) => ({
    type,
    text: general(text),
    ...(command !== undefined && { command: general(command) }),
  }));
}
