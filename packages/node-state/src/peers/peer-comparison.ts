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

/** How long a difference lasts before it is a warning: an upgrade of all hosts takes its time. */
export const patienceSeconds = { node_differs: 0, node_outdated: 86_400 } as const satisfies {
  [Kind in FaultKind]?: number;
};
type Kind = keyof typeof patienceSeconds;
/** Profiles change seldom, and all at once where a cluster starts. */
const compareEverySeconds = 5;

interface Finding {
  readonly kind: Kind;
  readonly summary: string;
  readonly evidence: string | undefined;
  readonly since: number;
  /** Absent in a finding adopted from a leader, until this server has compared the node itself. */
  readonly differences?: readonly Difference[];
}

/** The faults of nodes that differ from the others of their model. Pure: calls bring the time. */
export class PeerComparison {
  /** What a node cannot tell now, as while its agent starts, stays as it told it last. */
  readonly #profiles = new Map<string, { readonly text: string; readonly profile: HostProfile }>();
  readonly #findings = new Map<string, readonly Finding[]>();
  #compared = { at: Number.NEGATIVE_INFINITY, hosts: 0, isOutdated: false };

  take(id: string, { checks }: Pick<NodeReport, "checks">): void {
    const machine = checks.find(({ check }) => check === "machine");
    if (machine?.state !== "healthy") return;
    const before = this.#profiles.get(id);
    const told = machine.details.profile;
    const text = JSON.stringify(told);
    if (text === before?.text) return;
    const next = hostProfileSchema.safeParse(told).data;
    if (next === undefined) return;
    this.#profiles.set(id, { text, profile: merged(before?.profile, next) });
    this.#compared.isOutdated = true;
  }

  /** Takes over what a leader found, and since when. So a new leader, or one that starts again, does not count the day anew. */
  adopt(nodes: readonly Pick<ViewNode, "id" | "faults">[], at: number): void {
    for (const { id, faults } of nodes)
      for (const { kind, summary, evidence, ageSeconds } of faults) {
        if (!isKind(kind)) continue;
        const findings = this.#findings.get(id) ?? [];
        const own = findings.find((finding) => finding.kind === kind);
        // This server has compared the node itself, and finds nothing.
        if (own === undefined && this.#profiles.has(id) && this.#compared.at > 0) continue;
        const since = Math.min(own?.since ?? at, at - ageSeconds);
        const others = findings.filter((finding) => finding !== own);
        this.#findings.set(id, [...others, { kind, summary, evidence, ...own, since }]);
      }
  }

  /**
   * Call it about once a second, but not while agents may still be connecting.
   *
   * @param counts False for a node that is retired or long gone: it is no measure for the others.
   */
  compare(counts: (id: string) => boolean, now: number): void {
    if (Math.abs(now - this.#compared.at) < compareEverySeconds) return;
    const hosts = [...this.#profiles].flatMap(([id, { profile }]) =>
      counts(id) ? [[id, profile] as const] : [],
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

/** Its age goes on while one of the things that differed still does. */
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

/** True for a version that the node cannot tell yet, as that of a driver which is being loaded. */
function isVersionUnknown({ kind, differences }: Finding, profile: HostProfile): boolean {
  const unknown = Object.entries(profile.versions).filter(([, text]) => text === "");
  return (
    kind === "node_outdated" &&
    unknown.some(([name]) => differences?.some((own) => own.name === name) ?? true)
  );
}

/** All that the summary has no room for. */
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
  const kept = (what: "hardware" | "versions") => {
    const known = new Map(Object.entries(before[what]));
    return Object.fromEntries(
      Object.entries(next[what]).map(([name, text]) => [name, text || (known.get(name) ?? "")]),
    );
  };
  return { ...next, hardware: kept("hardware"), versions: kept("versions") };
}
