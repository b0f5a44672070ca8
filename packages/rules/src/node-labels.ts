// core: pure
import type { NodeHealth } from "@ringrift/protocol";

export type LabeledNode = Pick<NodeHealth, "id" | "labels" | "provider" | "version">;

/** The node's labels, including its provider and agent version. */
export function labelsOf({
  labels,
  provider,
  version,
}: Omit<LabeledNode, "id">): Readonly<Record<string, string>> {
  return {
    ...labels,
    ...(provider === null ? {} : { provider }),
    ...(version === "" ? {} : { version }),
  };
}
