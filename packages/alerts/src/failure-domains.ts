// core: pure
import { domainLabels, sharedWindowSeconds } from "@ringrift/protocol/internal";
import type { AlertNode } from "./visibility.ts";

/** The domain of all nodes. Every other domain is a label, such as `rack=r3`. */
export const wholeCluster = "cluster";

export const minNodes = 3;
export const minShare = 0.5;
/** This many failed domains are one failure of the domain that contains them. */
const minSubdomains = 3;

export interface NodeFailure {
  readonly node: string;
  readonly ageSeconds: number;
}

export interface DomainFailure<Failure> {
  readonly domain: string;
  readonly failures: readonly Failure[];
}

export function isDomainWide(failed: number, total: number): boolean {
  return failed >= minNodes && failed >= total * minShare;
}

export function countNodes(failures: readonly NodeFailure[]): number {
  return new Set(failures.map(({ node }) => node)).size;
}

export function labelOfDomain(domain: string): string {
  return domain.split("=", 1)[0] ?? "";
}

/** The topology during one step. It is indexed on demand, so a healthy cluster costs nothing. */
export class FailureDomains {
  readonly #nodes: readonly AlertNode[];
  #byId: ReadonlyMap<string, AlertNode> | undefined;
  readonly #byLabel = new Map<string, ReadonlyMap<string | undefined, readonly AlertNode[]>>();

  constructor(nodes: readonly AlertNode[]) {
    this.#nodes = nodes;
  }

  /** The node's domain of this label, if it has one. */
  of(node: string, label: string): string | undefined {
    if (label === wholeCluster) return wholeCluster;
    const value = this.#agents().get(node)?.labels?.[label];
    return value ? `${label}=${value}` : undefined;
  }

  size(domain: string): number {
    if (domain === wholeCluster) return this.#agents().size;
    const label = labelOfDomain(domain);
    const byValue =
      this.#byLabel.get(label) ?? Map.groupBy(this.#agents().values(), ({ labels }) => labels?.[label]);
    this.#byLabel.set(label, byValue);
    return byValue.get(domain.slice(label.length + 1))?.length ?? 0;
  }

  /** Assigns simultaneous failures of one kind to the smallest domains that account for them. */
  group<Failure extends NodeFailure>(all: readonly Failure[]): readonly DomainFailure<Failure>[] {
    if (largestBurst(all).length < minNodes) return [];
    const groupOf = new Map<Failure, DomainFailure<Failure>>();
    for (const { domain, failures: burst } of this.#candidates(all)) {
      const parts = Map.groupBy(burst, (failure) => groupOf.get(failure));
      const inner = [...parts].flatMap(([group, own]) =>
        group?.failures.length === own.length ? group : [],
      );
      const ungrouped = parts.get(undefined) ?? [];
      const group = { domain, failures: [...inner.flatMap(({ failures }) => failures), ...ungrouped] };
      if (this.#isFailed(group) && this.#supersedes(domain, inner, countNodes(ungrouped)))
        for (const failure of group.failures) groupOf.set(failure, group);
    }
    return [...new Set(groupOf.values())];
  }

  /** The smallest first. */
  #candidates<Failure extends NodeFailure>(all: readonly Failure[]): readonly DomainFailure<Failure>[] {
    return [...domainLabels, wholeCluster]
      .flatMap((label) => [...Map.groupBy(all, ({ node }) => this.of(node, label))])
      .flatMap(([domain, own]) => (domain === undefined ? [] : { domain, failures: largestBurst(own) }))
      .filter((group) => this.#isFailed(group))
      .sort((a, b) => this.size(a.domain) - this.size(b.domain));
  }

  #isFailed({ domain, failures }: DomainFailure<NodeFailure>): boolean {
    return failures.length >= minNodes && isDomainWide(countNodes(failures), this.size(domain));
  }

  /** Whether a domain explains more than the failed domains inside it. Two racks remain two failures. */
  #supersedes(domain: string, inner: readonly DomainFailure<NodeFailure>[], ungrouped: number): boolean {
    if (inner.length >= (labelOfDomain(domain) === "rack" ? 2 : minSubdomains)) return true;
    const remaining = inner.reduce((rest, group) => rest - this.size(group.domain), this.size(domain));
    // In a small zone, one unrelated fault can be half of the remaining nodes.
    const needed = labelOfDomain(domain) === "zone" ? minNodes : 1;
    return domain !== wholeCluster && ungrouped >= needed && ungrouped >= remaining * minShare;
  }

  #agents(): ReadonlyMap<string, AlertNode> {
    this.#byId ??= new Map(
      this.#nodes
        .filter(({ role, state }) => role === "agent" && state !== "retired")
        .map((node) => [node.id, node]),
    );
    return this.#byId;
  }
}

/** The most failures that began within one window. */
function largestBurst<Failure extends NodeFailure>(failures: readonly Failure[]): readonly Failure[] {
  const sorted = failures.toSorted((a, b) => a.ageSeconds - b.ageSeconds);
  let best = { start: 0, end: 0 };
  let start = 0;
  for (const [index, { ageSeconds }] of sorted.entries()) {
    while (ageSeconds - (sorted[start]?.ageSeconds ?? ageSeconds) > sharedWindowSeconds) start += 1;
    if (index + 1 - start > best.end - best.start) best = { start, end: index + 1 };
  }
  return sorted.slice(best.start, best.end);
}
