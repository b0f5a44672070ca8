// core: pure
import type { AgreedCopy } from "@ringrift/protocol";
import type { AgreedStamp } from "@ringrift/protocol/internal";

/** The copy of a voter that has no value yet. */
export const noCopy: AgreedCopy = { term: 0, version: 0, value: "" };

/** Negative when `a` was written before `b`: a later term outranks any version. */
export function compareStamps(a: AgreedStamp, b: AgreedStamp): number {
  return a.term - b.term || a.version - b.version;
}
