// core: pure

import { gpuModelName } from "@ringrift/presentation/internal";
import type { NodeHealth } from "@ringrift/protocol";

/** What a reliability report groups by. A text is empty if it is unknown. */
export interface NodeProfile {
  readonly rack: string;
  readonly model: string;
  readonly gpus: number;
}

export function profileOf(node: Pick<NodeHealth, "labels" | "gpus" | "expectedGpus">): NodeProfile {
  const models = new Set(node.gpus?.map(({ name }) => gpuModelName(name)).filter(Boolean));
  return {
    rack: node.labels.rack ?? "",
    model: [...models].sort().join(" + "),
    gpus: Math.max(node.gpus?.length ?? 0, node.expectedGpus ?? 0),
  };
}

/** The label of a node's row. Sums keep the greatest label, which is the most complete one. */
export function profileLabel({ rack, model, gpus }: NodeProfile): string {
  // Padding makes 16 GPUs sort after 8, and the separators sort before any text.
  return [rack, model, String(gpus).padStart(4)].join("\n");
}

/** Null for a row of version 0.3.0. */
export function readProfile(label: string): NodeProfile | null {
  const [rack = "", ...rest] = label.split("\n");
  const gpus = Number(rest.pop());
  return label === "" ? null : { rack, model: rest.join(" "), gpus };
}
