// core: pure
import type { NodeHealth } from "@ringrift/protocol";
import { schedulerNames } from "./drain-text.ts";

const sourceNames: ReadonlyMap<string, string> = new Map(Object.entries(schedulerNames));

/** Such as `rack=r3 (Slurm)`. Sources are shown only if the node has a discovered label. */
export function labelTexts(
  { labels, labelSources }: Pick<NodeHealth, "labels" | "labelSources">,
  separator: string,
): string[] {
  const sources = new Map(Object.entries(labelSources ?? {}));
  return Object.entries(labels).map(([name, value]) => {
    const source = sources.get(name) ?? "manual";
    return name + separator + value + (sources.size === 0 ? "" : ` (${sourceNames.get(source) ?? source})`);
  });
}
