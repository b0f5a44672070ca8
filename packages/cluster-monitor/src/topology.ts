// core: pure
import type { NodeHealth, NodeReport, Scheduler } from "@ringrift/protocol";
import {
  type LabelSource,
  labelSources,
  maxLabelLength,
  maxLabels,
  type TopologyGroup,
  type TopologyLabels,
  topologyLabelNames,
} from "@ringrift/protocol/internal";

type Labels = NodeHealth["labels"];
type EffectiveLabels = Pick<NodeHealth, "labels" | "labelSources">;

interface Entry {
  readonly sources: Partial<Record<LabelSource, TopologyLabels | undefined>>;
  /** Every report and evaluation needs it, and the dashboard's feed compares labels by identity. */
  merged?: EffectiveLabels & { readonly reported: Labels; readonly isComplete: boolean };
}

const fabricUuid = /^[\da-f]{8}-[\da-f-]{27}$/;

/**
 * The last known topology labels of each node, by source. The leader sends them with its view. They include the manual
 * ones, which must also take precedence on a server that the node has never reported to.
 */
export class Topology {
  readonly #entries = new Map<string, Entry>();
  readonly #onChange: () => void;
  #groups: readonly TopologyGroup[] | null = null;
  /** Increases with every change. */
  revision = 0;

  constructor(onChange: () => void = () => undefined) {
    this.#onChange = onChange;
  }

  /** @param isComplete False until the node's full report has arrived. */
  labelsOf(id: string, reported: Labels, isComplete: boolean): EffectiveLabels | undefined {
    const entry = this.#entries.get(id);
    if (entry === undefined) return undefined;
    if (entry.merged?.reported !== reported || entry.merged.isComplete !== isComplete)
      entry.merged = { ...merge(entry, reported, isComplete), reported, isComplete };
    return entry.merged;
  }

  /** @param manual Null until the node's full report has arrived. */
  applyReport(id: string, manual: Labels | null, { checks }: Pick<NodeReport, "checks">): void {
    if (manual !== null) this.#set(id, "manual", manual);
    // A GPU has no domain while its fabric is down, which is when the label is needed.
    const domain = checks.find(({ check }) => check === "gpu")?.details.nvlinkDomain;
    if (typeof domain === "string" && domain.length <= maxLabelLength)
      this.#set(id, "nvidia-smi", { nvlink_domain: domain });
  }

  /** Applies a scheduler's complete response. An offline node can gain or change labels, but loses none. */
  applyScheduler(
    source: Scheduler,
    found: ReadonlyMap<string, TopologyLabels>,
    isOnline: (id: string) => boolean,
  ): void {
    for (const id of new Set([...this.#entries.keys(), ...found.keys()])) {
      const { [source]: before, "nvidia-smi": own } = this.#entries.get(id)?.sources ?? {};
      // GPU Feature Discovery removes its label while the fabric is down, and the agent may report no domain.
      const keepsDomain = own === undefined && fabricUuid.test(before?.nvlink_domain ?? "");
      const kept = isOnline(id) ? { nvlink_domain: keepsDomain ? before?.nvlink_domain : undefined } : before;
      this.#set(id, source, { ...kept, ...found.get(id) });
    }
  }

  /** The same array until something changes, so that it is compressed and parsed only once. */
  groups(): readonly TopologyGroup[] {
    this.#groups ??= labelSources.flatMap((source) => {
      const groups = new Map<string, TopologyGroup & { nodes: string[] }>();
      for (const [id, { sources }] of this.#entries) {
        const labels = sources[source];
        if (labels === undefined) continue;
        const key = JSON.stringify(labels);
        if (!groups.has(key)) groups.set(key, { source, labels, nodes: [] });
        groups.get(key)?.nodes.push(id);
      }
      return [...groups.values()];
    });
    return this.#groups;
  }

  /** Replaces all labels with the leader's. Later groups take precedence. */
  adopt(groups: readonly TopologyGroup[]): void {
    if (groups === this.#groups) return;
    for (const source of labelSources) {
      const own = groups.filter((group) => group.source === source);
      const byNode = new Map(own.flatMap(({ labels, nodes }) => nodes.map((id) => [id, labels] as const)));
      for (const id of new Set([...this.#entries.keys(), ...byNode.keys()]))
        this.#set(id, source, byNode.get(id) ?? {});
    }
    this.#groups = groups;
  }

  keepOnly(isKnown: (id: string) => boolean): void {
    for (const id of this.#entries.keys())
      if (!isKnown(id)) for (const source of labelSources) this.#set(id, source, {});
  }

  #set(id: string, source: LabelSource, labels: TopologyLabels): void {
    const before = this.#entries.get(id)?.sources;
    if (topologyLabelNames.every((name) => before?.[source]?.[name] === labels[name])) return;
    const pairs = topologyLabelNames.flatMap((name) =>
      labels[name] === undefined ? [] : [[name, labels[name]]],
    );
    const sources = { ...before, [source]: pairs.length === 0 ? undefined : Object.fromEntries(pairs) };
    if (Object.values(sources).some(Boolean)) this.#entries.set(id, { sources });
    else this.#entries.delete(id);
    this.#groups = null;
    this.revision += 1;
    this.#onChange();
  }
}

function merge({ sources }: Entry, reported: Labels, isComplete: boolean): EffectiveLabels {
  const labels = { ...reported };
  let discovered: NodeHealth["labelSources"];
  for (const name of topologyLabelNames) {
    const manual = isComplete ? reported[name] : (sources.manual?.[name] ?? reported[name]);
    const source = labelSources.find((each) => each !== "manual" && sources[each]?.[name] !== undefined);
    const value = manual ?? (source && sources[source]?.[name]);
    // Released CLIs reject a node with more labels.
    if (value === undefined || Object.keys({ ...labels, [name]: value }).length > maxLabels) continue;
    labels[name] = value;
    if (manual === undefined && source !== undefined) discovered = { ...discovered, [name]: source };
  }
  return { labels, labelSources: discovered };
}
