// core: pure

import {
  createFault,
  type FaultKind,
  type NodeReport,
  type OpenFault,
  type ViewNode,
} from "@ringrift/protocol";
import { type HostProfile, hostProfileSchema, withNodeName } from "@ringrift/protocol/internal";
import { compareHosts, type Difference } from "./compare-hosts.ts";

/** How long a difference must last to become a warning, because a cluster-wide upgrade takes time. */
export const patienceSeconds = { node_differs: 0, node_outdated: 86_400 } as const satisfies {
  [Kind in FaultKind]?: number;
};
type Kind = keyof typeof patienceSeconds;
/** Profiles rarely change, except all at once when a cluster starts. */
const compareIntervalSeconds = 5;

interface Finding {
  readonly kind: Kind;
  readonly summary: string;
  readonly evidence: string | undefined;
  readonly since: number;
  /** Absent in a finding adopted from a leader, until this server has compared the node itself. */
  readonly differences?: readonly Difference[];
}

/** The faults of nodes that differ from their peers of the same model. */
export class PeerComparison {
  /** A value that a node cannot currently report, as while its agent starts, keeps its last reported value. */
  readonly #profiles = new Map<string, { readonly text: string; readonly profile: HostProfile }>();
  readonly #findings = new Map<string, readonly Finding[]>();
  #compared = { at: Number.NEGATIVE_INFINITY, hosts: 0, isOutdated: false };

  take(id: string, { checks }: Pick<NodeReport, "checks">): void {
    const machine = checks.find(({ check }) => check === "machine");
    if (machine?.state !== "healthy") return;
    const before = this.#profiles.get(id);
    const reported = machine.details.profile;
    const text = JSON.stringify(reported);
    if (text === before?.text) return;
    const next = hostProfileSchema.safeParse(reported).data;
    if (next === undefined) return;
    this.#profiles.set(id, { text, profile: merged(before?.profile, next) });
    this.#compared.isOutdated = true;
  }

  /** Adopts a leader's findings and their ages, so that a leader change or restart does not reset the 1-day delay. */
  adopt(nodes: readonly Pick<ViewNode, "id" | "faults">[], at: number): void {
    for (const { id, faults } of nodes)
      for (const { kind, summary, evidence, ageSeconds } of faults) {
        if (!isKind(kind)) continue;
        const findings = this.#findings.get(id) ?? [];
        const own = findings.find((finding) => finding.kind === kind);
        // This server has compared the node itself, and found no difference.
        if (own === undefined && this.#profiles.has(id) && this.#compared.at > 0) continue;
        const since = Math.min(own?.since ?? at, at - ageSeconds);
        const others = findings.filter((finding) => finding !== own);
        this.#findings.set(id, [...others, { kind, summary, evidence, ...own, since }]);
      }
  }

  /**
   * Call about once per second, but not while agents may still be connecting.
   *
   * @param isPeer False for a retired or long-absent node, which is excluded from the comparison.
   */
  compare(isPeer: (id: string) => boolean, now: number): void {
    if (Math.abs(now - this.#compared.at) < compareIntervalSeconds) return;
    const hosts = [...this.#profiles].flatMap(([id, { profile }]) =>
      isPeer(id) ? [[id, profile] as const] : [],
    );
    const isOutdated = this.#compared.isOutdated || hosts.length !== this.#compared.hosts;
    this.#compared = { at: now, hosts: hosts.length, isOutdated: false };
    if (!isOutdated) return;
    const found = compareHosts(hosts);
    for (const [id, { profile }] of this.#profiles) {
      const before = this.#findings.get(id) ?? [];
      const { hardware = [], versions = [] } = found.get(id) ?? {};
      const findings = [
        ...nextFinding("node_differs", hardware, before, now),
        ...(versions.length > 0
          ? nextFinding("node_outdated", versions, before, now)
          : before.filter((finding) => isVersionUnknown(finding, profile))),
      ];
      if (findings.length === 0) this.#findings.delete(id);
      else this.#findings.set(id, findings);
    }
  }

  of(id: string, now: number): readonly OpenFault[] {
    return (this.#findings.get(id) ?? []).map(({ kind, summary, evidence, since }) => {
      const ageSeconds = Math.max(0, Math.round(now - since));
      const fault = createFault(kind, "node", summary, {
        ...(evidence === undefined ? {} : { evidence }),
        ...(ageSeconds < patienceSeconds[kind] ? { severity: "info" } : {}),
      });
      return { ...withNodeName(fault, id), ageSeconds };
    });
  }

  keepOnly(isKnown: (id: string) => boolean): void {
    for (const kept of [this.#profiles, this.#findings])
      for (const id of kept.keys()) if (!isKnown(id)) kept.delete(id);
  }
}

/** A finding keeps its age while any of its earlier differences remains. */
function nextFinding(
  kind: Kind,
  differences: readonly Difference[],
  before: readonly Finding[],
  now: number,
): Finding[] {
  const [summary, ...more] = differences.map(({ sentence }) => sentence);
  if (summary === undefined) return [];
  const last = before.find((finding) => finding.kind === kind);
  const isSame = (a: Difference): boolean =>
    differences.some((b) => a.name === b.name && a.value === b.value);
  const since = last !== undefined && (last.differences?.some(isSame) ?? true) ? last.since : now;
  return [{ kind, summary, evidence: evidenceOf(kind, summary, more), since, differences }];
}

/** True for a version that the node cannot report yet, as while its driver is loading. */
function isVersionUnknown({ kind, differences }: Finding, profile: HostProfile): boolean {
  const unknown = Object.entries(profile.versions).filter(([, text]) => text === "");
  return (
    kind === "node_outdated" &&
    unknown.some(([name]) => differences?.some((own) => own.name === name) ?? true)
  );
}

/** The differences that exceed the summary. */
function evidenceOf(kind: Kind, summary: string, more: readonly string[]): string | undefined {
  const isCut = createFault(kind, "node", summary).summary !== summary;
  const sentences = [...(isCut ? [`It ${summary}`] : []), ...more.map((text) => `It also ${text}`)];
  return sentences.length === 0 ? undefined : sentences.join(". ");
}

function isKind(kind: string): kind is Kind {
  return Object.hasOwn(patienceSeconds, kind);
}

function merged(before: HostProfile | undefined, next: HostProfile): HostProfile {
  if (before?.model !== next.model) return next;
  const kept = (category: "hardware" | "versions") => {
    const known = new Map(Object.entries(before[category]));
    return Object.fromEntries(
      Object.entries(next[category]).map(([name, text]) => [name, text || (known.get(name) ?? "")]),
    );
  };
  return { ...next, hardware: kept("hardware"), versions: kept("versions") };
}
