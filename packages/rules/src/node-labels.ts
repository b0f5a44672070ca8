// core: pure
import type { NodeHealth } from "@ringrift/protocol";

export type LabeledNode = Pick<NodeHealth, "id" | "labels" | "provider" | "version">;

/** The labels of a node. Where it comes from and the version of its agent count as labels. */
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
