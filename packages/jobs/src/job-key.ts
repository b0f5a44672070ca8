// core: pure
import type { JobOwner } from "@ringrift/protocol";

/** Nobody knows whether the work of unknown owners on several nodes belongs together. */
export function jobKey({ kind, id, user }: JobOwner, node: string): string {
  return JSON.stringify(kind === "unknown" ? [kind, user, node] : [kind, id]);
}

export type JobKeys = Pick<ReadonlySet<string>, "has">;
