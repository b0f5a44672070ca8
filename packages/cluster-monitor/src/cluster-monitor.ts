// core: pure
import { JobLocations } from "@ringrift/jobs/internal";
import { HealthThresholds, type NodeFacts, type NodeReport } from "@ringrift/protocol";
import {
  beginStart,
  dropOldReadings,
  type Entry,
  emptyEntry,
  gpuCountOf,
  type KnownNode,
  keepFaultAges,
  knownNode,
  type MemberSighting,
  mergeFacts,
  type NodeRecord,
  record,
} from "./node-entry.ts";
import { type Refusal, RefusedNodes } from "./refused-nodes.ts";
import { inOwnTime } from "./report-times.ts";
import { SharedReports } from "./shared-reports.ts";
import { Topology } from "./topology.ts";

export interface ClusterMonitor {
  /** Takes over the nodes that an earlier run of this server knew. */
  restore(nodes: readonly KnownNode[]): void;
  /** The agents to remember over a restart. */
  known(): readonly KnownNode[];
  /** Takes over the mesh's whole list. */
  applyMembers(members: readonly MemberSighting[], nowSeconds: number): void;
  /** Takes over one member's change, between two whole lists. */
  applyMember(member: MemberSighting, nowSeconds: number): void;
  /** Drops the servers that were removed from the list of servers. */
  forgetServers(isRemoved: (id: string) => boolean): void;
  /**
   * Merges a report; one that is older than what is known, or of a node past the bound, is dropped and counted.
   *
   * @returns false for a report that was dropped
   */
  applyReport(nodeId: string, report: NodeReport, nowSeconds: number): boolean;
  /** Takes over that a node was refused, unless it is unknown or a stranger used its name. */
  applyRefusal(refusal: Refusal, nowSeconds: number): void;
  readonly refused: Pick<RefusedNodes, "block" | "connect" | "forget">;
  /** @internal */
  readonly topology: Topology;
  /** @internal */
  readonly jobs: JobLocations;
  /** @internal Increases when a node is added or removed, or changes its role, labels, provider or version. */
  revision(): number;
  /** @internal The last reported facts of each node. */
  reports(): IteratorObject<NodeFacts & { readonly id: string }>;
  readonly agents: {
    ids(): readonly string[];
    has(id: string): boolean;
    /** Those that are not responding. */
    disconnected(nowSeconds: number): readonly NodeRecord[];
  };
  /** Drops everything about a node. A later sighting or report adds it again. */
  forget(id: string): void;
  has(id: string): boolean;
  node(id: string, nowSeconds: number): NodeRecord | null;
  nodes(nowSeconds: number): Iterable<NodeRecord>;
  readonly dropped: DroppedCounts;
}

/** What was left out, and how often. */
export interface DroppedCounts {
  readonly staleReports: number;
  readonly nodesPastBound: number;
  /** Nodes that the mesh no longer lists, forgotten to make room for new ones. */
  readonly nodesReplaced: number;
  readonly checksPastBound: number;
}

/** As many as one report may hold. */
const maxChecksPerNode = 200;
const jobFacts = ["jobs", "runs", "endedRuns", "endedJobs"] as const;

/**
 * The table of every node known. Pure: the caller brings the time.
 *
 * @param maxNodes Bound of the table.
 * @param reportStaleSeconds Age from which a report no longer speaks against one of an earlier start.
 */
export function createClusterMonitor({
  maxNodes = 10_000,
  reportStaleSeconds = HealthThresholds.REPORT_STALE_SECONDS,
  onTopologyChange,
  isHostReachable,
}: {
  readonly maxNodes?: number;
  readonly reportStaleSeconds?: number;
  /** @internal */
  readonly onTopologyChange?: () => void;
  /** @internal Decides for a node that is down if the mesh cannot tell, as after a server restart. */
  readonly isHostReachable?: ((id: string) => boolean) | undefined;
} = {}): ClusterMonitor {
  const entries = new Map<string, Entry>();
  const pool = new SharedReports();
  const refused = new RefusedNodes();
  const topology = new Topology(onTopologyChange);
  const jobs = new JobLocations();
  let revision = 0;
  const dropped = { staleReports: 0, nodesPastBound: 0, nodesReplaced: 0, checksPastBound: 0 };

  const isAgent = (id: string): boolean => entries.get(id)?.role === "agent";

  function entryOf(id: string): Entry | null {
    const known = entries.get(id);
    if (known !== undefined) return known;
    if (entries.size >= maxNodes && !makeRoom()) {
      dropped.nodesPastBound += 1;
      return null;
    }
    const entry = emptyEntry(id);
    entries.set(id, entry);
    revision += 1;
    return entry;
  }

  function remove(id: string): void {
    if (entries.delete(id)) revision += 1;
    jobs.update(id, null);
  }

  /** Rented hosts come and go under new names: the one that was silent longest, and is not listed, gives way. */
  function makeRoom(): boolean {
    let oldest: string | null = null;
    let oldestAt = Number.POSITIVE_INFINITY;
    for (const [id, { sighting, lastSeenAt }] of entries) {
      if (sighting !== null || (lastSeenAt ?? 0) >= oldestAt) continue;
      oldest = id;
      oldestAt = lastSeenAt ?? 0;
    }
    if (oldest === null) return false;
    dropped.nodesReplaced += 1;
    remove(oldest);
    return true;
  }

  /** True when the report was overtaken by the one before it. */
  function isOutdated(entry: Entry, report: NodeReport, nowSeconds: number): boolean {
    if (entry.report === null) return false;
    if (entry.report.startedAt === report.startedAt) return report.seq <= entry.report.seq;
    // By memory and not by time: a host may have started later with an earlier clock.
    const silentSeconds = nowSeconds - entry.reportedAt;
    return entry.formerStarts.includes(report.startedAt) && silentSeconds <= reportStaleSeconds;
  }

  function mergeChecks(entry: Entry, report: NodeReport, isNewStart: boolean, nowSeconds: number): void {
    const before = entry.checks;
    // The node's own clock says how old a check is, and nothing else.
    const aheadSeconds = nowSeconds - report.sentAt;
    entry.checkList = null;
    if (report.full || isNewStart) {
      entry.checks = new Map();
      entry.otherStates = entry.unmonitored = null;
    }
    for (const check of report.checks) {
      if (entry.checks.size >= maxChecksPerNode && !entry.checks.has(check.check))
        dropped.checksPastBound += 1;
      else {
        const last = before.get(check.check);
        if (last?.state !== check.state) entry.otherStates = null;
        if (last?.details.notMonitored ?? check.details.notMonitored) entry.unmonitored = null;
        entry.checks.set(check.check, pool.check(last, check, check.observedAt + aheadSeconds));
      }
    }
  }

  function applyReport(nodeId: string, report: NodeReport, nowSeconds: number): boolean {
    const entry = entryOf(nodeId);
    if (entry === null) return false;
    if (isOutdated(entry, report, nowSeconds)) {
      dropped.staleReports += 1;
      return false;
    }
    const isNewStart = entry.report?.startedAt !== report.startedAt;
    const { facts: before, hasFullReport } = entry;
    if (isNewStart) beginStart(entry, nowSeconds);
    mergeChecks(entry, report, isNewStart, nowSeconds);
    // A delta adds to what this start of the node has said, never to what an earlier one did.
    entry.facts = mergeFacts(entry.facts, inOwnTime(report, nowSeconds), report.full || isNewStart);
    if (report.faults !== undefined) keepFaultAges(entry, nowSeconds);
    entry.gpuCount = gpuCountOf(entry);
    if (report.stages !== undefined) entry.stagesAt = nowSeconds;
    if (entry.facts.pendingChecks.length === 0) entry.earlierFaults = [];
    entry.hasFullReport = report.full || (entry.hasFullReport && !isNewStart);
    if (entry.hasFullReport !== hasFullReport || report.version !== entry.report?.version) revision += 1;
    updateIndexes(entry.facts, before);
    topology.applyReport(nodeId, entry.hasFullReport ? entry.facts.labels : null, report);
    entry.report = { seq: report.seq, startedAt: report.startedAt, version: report.version };
    entry.reportedAt = nowSeconds;
    entry.hasReadings = true;
    entry.lastSeenAt = nowSeconds;
    return true;
  }

  function updateIndexes(facts: Entry["facts"], before: NodeFacts): void {
    if (jobFacts.some((name) => facts[name] !== before[name])) jobs.update(facts.id, facts);
    if (facts.labels !== before.labels || facts.provider !== before.provider) revision += 1;
  }

  function applyMember(member: MemberSighting, nowSeconds: number): void {
    // Names that left before this process heard of them are no nodes of its table.
    if (member.link === "left" && !entries.has(member.id)) return;
    const entry = entryOf(member.id);
    if (entry === null) return;
    if (entry.role !== member.role || entry.sighting?.version !== member.version) revision += 1;
    entry.sighting = member;
    const answers = member.link === "alive" || member.link === "suspect";
    // A node cannot send its full report while it is disconnected or rejected.
    if (entry.answersSince === null && !entry.hasFullReport) entry.reportsSince = nowSeconds;
    entry.answersSince = answers ? (entry.answersSince ?? nowSeconds) : null;
    entry.role = member.role;
    entry.address = member.address ?? entry.address;
    entry.left = member.link === "left";
    if (member.lastSeenSeconds !== null)
      entry.lastSeenAt = Math.max(entry.lastSeenAt ?? 0, nowSeconds - member.lastSeenSeconds);
  }

  function recordOf(id: string, entry: Entry, nowSeconds: number): NodeRecord {
    const node = record(id, entry, nowSeconds, topology);
    const refusal = refused.faultOf(node.id, node.link, nowSeconds);
    const isHostUnknown = node.link === "down" && entry.sighting?.hostAnswers === undefined;
    if (refusal === null)
      return isHostUnknown && isHostReachable?.(id) ? { ...node, hostAnswers: true } : node;
    if (node.link === "alive") return { ...node, refusal };
    // A node that is refused has not left, and has not only lost its program.
    return { ...node, refusal, link: "down", linkReason: refusal.summary, hostAnswers: false };
  }

  return {
    restore: (nodes) => {
      for (const { id, lastSeenAt, left, address, gpuCount, ...facts } of nodes) {
        const entry = entryOf(id);
        if (entry === null || entry.sighting !== null) continue;
        entry.lastSeenAt = lastSeenAt;
        entry.left = left;
        entry.gpuCount ??= gpuCount;
        entry.address = address ?? entry.address;
        // A leader's view names offline nodes without the labels that silences match.
        if (entry.report === null && Object.keys(facts).some((name) => name !== "knownSince")) {
          revision += 1;
          entry.facts = {
            ...entry.facts,
            labels: facts.labels ?? entry.facts.labels,
            provider: facts.provider ?? entry.facts.provider,
            ephemeral: facts.ephemeral ?? entry.facts.ephemeral,
            endpoint: facts.endpoint ?? entry.facts.endpoint,
          };
        }
      }
    },
    known: () => [...entries].flatMap(([id, entry]) => knownNode(id, entry) ?? []),
    applyMember,
    applyMembers: (members, nowSeconds) => {
      const listed = new Set(members.map((member) => member.id));
      for (const [id, entry] of entries)
        if (entry.sighting !== null && !listed.has(id)) {
          revision += 1;
          entry.sighting = null;
          entry.answersSince = null;
        }
      for (const member of members) applyMember(member, nowSeconds);
      for (const entry of entries.values()) dropOldReadings(entry, nowSeconds);
      refused.tidy(nowSeconds);
    },
    forgetServers: (isRemoved) => {
      for (const [id, { role }] of entries) if (role === "server" && isRemoved(id)) remove(id);
    },
    applyReport,
    applyRefusal: (refusal, nowSeconds) => {
      const entry = entries.get(refusal.nodeId);
      if (entry !== undefined) refused.add(refusal, entry.address, nowSeconds);
    },
    refused,
    topology,
    jobs,
    revision: () => revision + topology.revision,
    reports: () => entries.values().map(({ facts }) => facts),
    agents: {
      ids: () => [...entries.keys()].filter(isAgent),
      has: isAgent,
      disconnected: (nowSeconds) =>
        [...entries]
          .filter(([, { role, sighting }]) => role === "agent" && sighting?.link !== "alive")
          .map(([id, entry]) => recordOf(id, entry, nowSeconds)),
    },
    forget: (id) => {
      remove(id);
      refused.forget(id);
    },
    has: (id) => entries.has(id),
    node: (id, nowSeconds) => {
      const entry = entries.get(id);
      return entry === undefined ? null : recordOf(id, entry, nowSeconds);
    },
    *nodes(nowSeconds) {
      for (const [id, entry] of entries) yield recordOf(id, entry, nowSeconds);
    },
    dropped,
  };
}
