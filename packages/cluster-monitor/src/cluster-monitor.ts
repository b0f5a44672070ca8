// core: pure

import { JobLocations } from "@ringrift/jobs/internal";
import { unmonitoredSources } from "@ringrift/presentation/internal";
import {
  type CheckReport,
  HealthThresholds,
  type LinkState,
  type NodeFacts,
  type NodeReport,
  type NodeRole,
  type OpenFault,
} from "@ringrift/protocol";
import { unknownFacts } from "@ringrift/protocol/internal";
import { type Refusal, RefusedNodes } from "./refused-nodes.ts";
import { aged, agedStages, inOwnTime, withOlderAge } from "./report-times.ts";
import { SharedReports, shared } from "./shared-reports.ts";
import { Topology } from "./topology.ts";

/** What the mesh says of one member. */
export interface MemberSighting {
  readonly id: string;
  readonly role: NodeRole;
  readonly link: LinkState;
  readonly lastSeenSeconds: number | null;
  readonly reason: string;
  readonly version: string;
  /** Of one that is down: its host ended the connection or refuses new ones, so the host lives. */
  readonly hostAnswers?: boolean | undefined;
  /** Where an agent's connection came from last. */
  readonly address?: string | undefined;
}

/** One node: what the mesh says of it and what it said of itself, with the age of both. */
export interface NodeRecord extends NodeFacts {
  readonly id: string;
  readonly role: NodeRole;
  /** False while the mesh has not listed it since this process started. */
  readonly sighted: boolean;
  readonly link: LinkState;
  readonly linkReason: string;
  /** Its program is down, and its host is not. */
  readonly hostAnswers: boolean;
  /** Why its program runs without a connection; while it has one, why a second host has none. */
  readonly refusal?: OpenFault | undefined;
  readonly version: string;
  /** Null when it was never seen. */
  readonly lastSeenSeconds: number | null;
  /** For how long it has answered this process without a break; 0 while it does not. */
  readonly answersSeconds: number;
  /** By this process' clock, since a node's own clock may be wrong; null when it never reported. */
  readonly reportAgeSeconds: number | null;
  /** For how long this start of the node has reported, and whether its full report was among that. */
  readonly reportsForSeconds: number;
  readonly hasFullReport: boolean;
  /** How many GPUs it had or should have had when it last listed them. */
  readonly lastGpuCount?: number | undefined;
  /** The source of each discovered label in `labels`. */
  readonly labelSources?: Readonly<Record<string, string>> | undefined;
  readonly checks: readonly CheckReport[];
  /** @internal The states of those checks that are not healthy. */
  readonly otherStates?: readonly CheckReport["state"][];
  /** @internal The sources that the checks cannot monitor. */
  readonly unmonitored?: readonly string[];
}

/** What is kept of a node over a restart of the server. Times are seconds since 1970. */
export interface KnownNode {
  readonly id: string;
  /** Only 0.4.0 needs it, to open the file after a rollback. */
  readonly knownSince: number;
  readonly lastSeenAt: number;
  /** Its agent was stopped cleanly. */
  readonly left: boolean;
  /** What a node that is down has in common with others; absent where it has none, and in older files. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly provider?: string | undefined;
  /** Where its connection came from last; absent in older files. */
  readonly address?: string | undefined;
  readonly ephemeral?: boolean | undefined;
  readonly gpuCount?: number | undefined;
  /** @internal Where to probe its host while its agent is down. */
  readonly endpoint?: NodeFacts["endpoint"] | undefined;
}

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
/** By then the connection of a silent node is closed, so it sends a full report if it returns. */
const keepReadingsSeconds = 30;
/** Servers pass on reports of an earlier start for a moment. */
const rememberedStarts = 3;

const jobFacts = ["jobs", "runs", "endedRuns", "endedJobs"] as const;

/** Facts are stored with all fields of a record: V8 copies an object many times faster if the copy gains no field. */
const blankRecord: Required<NodeRecord> = {
  ...(unknownFacts as Required<NodeFacts>),
  ...{ id: "", role: "agent", sighted: false, link: "down", linkReason: "", hostAnswers: false, version: "" },
  ...{ lastSeenSeconds: null, answersSeconds: 0, reportAgeSeconds: null, reportsForSeconds: 0 },
  ...{ refusal: undefined, hasFullReport: false, lastGpuCount: undefined, labelSources: undefined },
  ...{ checks: [], otherStates: [], unmonitored: [] },
};

interface Entry {
  role: NodeRole;
  sighting: MemberSighting | null;
  answersSince: number | null;
  report: Pick<NodeReport, "seq" | "startedAt" | "version"> | null;
  /** Since when this start has reported. Until its full report, a disconnection restarts it. */
  reportsSince: number;
  hasFullReport: boolean;
  /** The starts before the one that reports now, the newest first. */
  formerStarts: readonly number[];
  facts: NodeFacts & { readonly id: string };
  checks: Map<string, CheckReport>;
  /** Derived from `checks`, and null after a change. Visiting every check of every node each second is expensive. */
  checkList: readonly CheckReport[] | null;
  otherStates: readonly CheckReport["state"][] | null;
  unmonitored: readonly string[] | null;
  hasReadings: boolean;
  reportedAt: number;
  /** When the report came that held the faults: their ages count from then. */
  faultsAt: number;
  /** The same of the stages. */
  stagesAt: number;
  /** Faults of the node's start before, until the checks of this one have run: it may have lost their ages with its disk. */
  earlierFaults: NodeFacts["faults"];
  lastSeenAt: number | null;
  left: boolean;
  address: string | undefined;
  gpuCount: number | undefined;
}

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

/** What is kept of an agent over a restart of the server; null for a server, and for what was never seen. */
function knownNode(
  id: string,
  { role, lastSeenAt, left, facts, address, gpuCount }: Entry,
): KnownNode | null {
  if (role === "server" || lastSeenAt === null) return null;
  const { labels, provider, ephemeral, endpoint } = facts;
  return {
    id,
    knownSince: lastSeenAt,
    lastSeenAt,
    left,
    ...(Object.keys(labels).length === 0 ? {} : { labels }),
    ...(provider === null ? {} : { provider }),
    ...(address === undefined ? {} : { address }),
    ...(ephemeral === true ? { ephemeral } : {}),
    ...(gpuCount ? { gpuCount } : {}),
    ...(endpoint === null ? {} : { endpoint }),
  };
}

/** Readings take most of a node's memory, and those of an offline node are never shown. */
function dropOldReadings(entry: Entry, nowSeconds: number): void {
  const { hasReadings, answersSince, lastSeenAt, checks } = entry;
  if (!hasReadings || answersSince !== null || nowSeconds - (lastSeenAt ?? 0) < keepReadingsSeconds) return;
  entry.hasReadings = false;
  entry.checkList = entry.unmonitored = null;
  for (const [id, check] of checks) {
    // The cluster's total memory includes offline nodes.
    const readings = check.readings.filter(({ name }) => name === "memory_total_bytes");
    checks.set(id, { ...check, details: {}, readings });
  }
}

function gpuCountOf({ facts: { gpus, expectedGpus }, gpuCount }: Entry): number | undefined {
  return Math.max(gpus?.length ?? gpuCount ?? 0, expectedGpus ?? 0) || undefined;
}

function keepFaultAges(entry: Entry, nowSeconds: number): void {
  const earlier = aged(entry.earlierFaults, nowSeconds - entry.faultsAt);
  entry.facts = { ...entry.facts, faults: entry.facts.faults.map((fault) => withOlderAge(fault, earlier)) };
  entry.earlierFaults = earlier;
  entry.faultsAt = nowSeconds;
}

/** Prepares for the first report of another start of the node. */
function beginStart(entry: Entry, nowSeconds: number): void {
  if (entry.report !== null)
    entry.formerStarts = [entry.report.startedAt, ...entry.formerStarts].slice(0, rememberedStarts);
  if (entry.facts.faults.length > 0)
    entry.earlierFaults = aged(entry.facts.faults, nowSeconds - entry.faultsAt);
  entry.faultsAt = nowSeconds;
  entry.reportsSince = nowSeconds;
}

/** A node of which nothing is known but its id. Pure. */
export function unseenNode(id: string): NodeRecord {
  return record(id, emptyEntry(id), 0);
}

function emptyEntry(id: string): Entry {
  return {
    role: "agent",
    sighting: null,
    answersSince: null,
    report: null,
    reportsSince: 0,
    hasFullReport: false,
    formerStarts: [],
    facts: { ...blankRecord, id },
    checks: new Map(),
    checkList: null,
    otherStates: null,
    unmonitored: null,
    hasReadings: false,
    reportedAt: 0,
    faultsAt: 0,
    stagesAt: 0,
    earlierFaults: [],
    lastSeenAt: null,
    left: false,
    address: undefined,
    gpuCount: undefined,
  };
}

function record(id: string, entry: Entry, nowSeconds: number, topology?: Topology): NodeRecord {
  const { sighting, report, facts, lastSeenAt } = entry;
  entry.checkList ??= [...entry.checks.values()];
  entry.otherStates ??= entry.checkList.map(({ state }) => state).filter((state) => state !== "healthy");
  entry.unmonitored ??= unmonitoredSources(entry.checkList);
  const effective = topology?.labelsOf(id, facts.labels, entry.hasFullReport);
  return {
    ...facts,
    labels: effective?.labels ?? facts.labels,
    labelSources: effective?.labelSources,
    faults: aged(facts.faults, nowSeconds - entry.faultsAt),
    stages: agedStages(facts.stages, Math.max(0, nowSeconds - entry.stagesAt)),
    role: entry.role,
    sighted: sighting !== null,
    link: sighting?.link ?? (entry.left ? "left" : "down"),
    linkReason: sighting?.reason ?? "No server is connected to this node.",
    hostAnswers: sighting?.link === "down" && sighting.hostAnswers === true,
    version: report?.version ?? sighting?.version ?? "",
    lastSeenSeconds: lastSeenAt === null ? null : Math.max(0, nowSeconds - lastSeenAt),
    answersSeconds: entry.answersSince === null ? 0 : Math.max(0, nowSeconds - entry.answersSince),
    reportAgeSeconds: report === null ? null : Math.max(0, nowSeconds - entry.reportedAt),
    reportsForSeconds: report === null ? 0 : Math.max(0, nowSeconds - entry.reportsSince),
    hasFullReport: entry.hasFullReport,
    lastGpuCount: entry.gpuCount,
    checks: entry.checkList,
    otherStates: entry.otherStates,
    unmonitored: entry.unmonitored,
  };
}

const factNames: ReadonlySet<string> = new Set(Object.keys(unknownFacts));
const isFactName = (name: string): name is keyof NodeFacts => factNames.has(name);

/** The facts of a report; where it is silent, those before. */
function mergeFacts(before: Entry["facts"], report: NodeReport, startsAnew: boolean): Entry["facts"] {
  const base = startsAnew ? { ...blankRecord, id: before.id } : before;
  // Most reports have one fact or none.
  let merged: Partial<Record<keyof NodeFacts, unknown>> | undefined;
  for (const name in report) {
    if (!isFactName(name) || report[name] === undefined) continue;
    merged ??= { ...base };
    merged[name] = shared(before[name], report[name]);
  }
  return (merged as Entry["facts"] | undefined) ?? base;
}
