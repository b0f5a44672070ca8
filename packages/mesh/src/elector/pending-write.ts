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
): boolean {
  if (state?.role === "leader" && state.term === term && state.copy.version === version) {
    if (state.confirmed) resolve({ value: state.copy.value, stamp: stampText(state.copy), confirmed: true });
    return state.confirmed;
  }
  reject(
    new MeshError(
      "The servers did not confirm the change: this server lost leadership before a majority responded.",
      {
        code: "NOT_AGREED",
        nextStep: "Check the current state with `ringrift nodes` before retrying.",
      },
    ),
  );
  return true;
}

export function stampText({ term, version }: AgreedStamp): string {
  return `${term}.${version}`;
}
