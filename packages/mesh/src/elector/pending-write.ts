import type { ElectionState } from "@ringrift/consensus";
import { MeshError } from "@ringrift/mesh-link";
import type { AgreedStamp } from "@ringrift/protocol";
import type { AgreedView } from "../agreed.ts";

/** A value that the leader has written, and whose outcome somebody awaits. */
export interface PendingWrite extends AgreedStamp {
  readonly resolve: (agreed: AgreedView) => void;
  readonly reject: (error: MeshError) => void;
}

/** Resolves or rejects the write where its outcome is known, and says whether it is. `state`: null where it may not vote. */
export function settleWrite(
  { term, version, resolve, reject }: PendingWrite,
  state: ElectionState | null,
  diskProblem: string | undefined,
): boolean {
  if (state?.role === "leader" && state.term === term && state.copy.version === version) {
    if (state.confirmed) resolve({ value: state.copy.value, stamp: stampText(state.copy), confirmed: true });
    return state.confirmed;
  }
  // A failed save can still have replaced the file, so its outcome is unknown too.
  const message =
    diskProblem === undefined
      ? "The servers did not confirm the change: this server lost leadership before a majority responded."
      : `The leader failed to store the change and reported: ${diskProblem}`;
  const check = "Check the current state with `ringrift nodes` before retrying.";
  const nextStep =
    diskProblem === undefined
      ? check
      : `Free up disk space for that directory, or make it writable. ${check}`;
  reject(new MeshError(message, { code: "NOT_AGREED", nextStep }));
  return true;
}

export function stampText({ term, version }: AgreedStamp): string {
  return `${term}.${version}`;
}
