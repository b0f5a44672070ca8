// core: pure
import { unmonitoredSources } from "@ringrift/presentation/internal";
import type { CheckReport, LinkState, NodeFacts, NodeReport, NodeRole, OpenFault } from "@ringrift/protocol";
import { unknownFacts } from "@ringrift/protocol/internal";
import { aged, agedStages, withOlderAge } from "./report-times.ts";
import { shared } from "./shared-reports.ts";
import type { Topology } from "./topology.ts";

/** A member's state in the mesh. */
export interface MemberSighting {
  readonly id: string;
  readonly role: NodeRole;
  readonly link: LinkState;
  readonly lastSeenSeconds: number | null;
  readonly reason: string;
  readonly version: string;
  /** For a member that is down: its host closed the connection or refuses new ones, so it is running. */
  readonly hostAnswers?: boolean | undefined;
  /** The source address of an agent's last connection. */
  readonly address?: string | undefined;
}

/** A node's membership and last reported facts, with their ages. */
export interface NodeRecord extends NodeFacts {
  readonly id: string;
  readonly role: NodeRole;
  /** False while the mesh has not listed it since this process started. */
  readonly sighted: boolean;
  readonly link: LinkState;
  readonly linkReason: string;
  /** Its process is down, and its host responds. */
  readonly hostAnswers: boolean;
  /** Why its process was rejected. While it is connected, why a second host with its name was. */
  readonly refusal?: OpenFault | undefined;
  readonly version: string;
  /** Null when it was never seen. */
  readonly lastSeenSeconds: number | null;
  /** How long it has been connected to this process; 0 while it is not. */
  readonly answersSeconds: number;
  /** By this process's clock, because the node's may be wrong; null if it never reported. */
  readonly reportAgeSeconds: number | null;
  /** How long the node's current process has been reporting, and whether its full report has arrived. */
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

/** What a server persists about a node. Times are Unix timestamps. */
export interface KnownNode {
  readonly id: string;
  /** Only 0.4.0 needs it, to open the file after a rollback. */
  readonly knownSince: number;
  readonly lastSeenAt: number;
  /** Its agent was stopped cleanly. */
  readonly left: boolean;
  /** Absent if it has none, and in older files. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly provider?: string | undefined;
  /** The source address of its last connection; absent in older files. */
  readonly address?: string | undefined;
  readonly ephemeral?: boolean | undefined;
  readonly gpuCount?: number | undefined;
  /** @internal Where to probe its host while its agent is down. */
  readonly endpoint?: NodeFacts["endpoint"] | undefined;
}

/** By then the connection of a silent node is closed, so it sends a full report if it returns. */
const keepReadingsSeconds = 30;
/** Servers can briefly relay the reports of a node's previous process. */
const rememberedStarts = 3;

/** Facts are stored with all fields of a record: V8 copies an object many times faster if the copy gains no field. */
const blankRecord: Required<NodeRecord> = {
  ...(unknownFacts as Required<NodeFacts>),
  ...{ id: "", role: "agent", sighted: false, link: "down", linkReason: "", hostAnswers: false, version: "" },
  ...{ lastSeenSeconds: null, answersSeconds: 0, reportAgeSeconds: null, reportsForSeconds: 0 },
  ...{ refusal: undefined, hasFullReport: false, lastGpuCount: undefined, labelSources: undefined },
  ...{ checks: [], otherStates: [], unmonitored: [] },
};

export interface Entry {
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
  /** When the faults were received, which their ages are relative to. */
  faultsAt: number;
  /** The same for the stages. */
  stagesAt: number;
  /** The faults of the node's previous process, until the checks have run: their ages may be lost with its disk. */
  earlierFaults: NodeFacts["faults"];
  lastSeenAt: number | null;
  left: boolean;
  address: string | undefined;
  gpuCount: number | undefined;
}

/** Null for a server, and for a node that was never seen. */
export function knownNode(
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
export function dropOldReadings(entry: Entry, nowSeconds: number): void {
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

export function gpuCountOf({ facts: { gpus, expectedGpus }, gpuCount }: Entry): number | undefined {
  return Math.max(gpus?.length ?? gpuCount ?? 0, expectedGpus ?? 0) || undefined;
}

export function keepFaultAges(entry: Entry, nowSeconds: number): void {
  const earlier = aged(entry.earlierFaults, nowSeconds - entry.faultsAt);
  entry.facts = { ...entry.facts, faults: entry.facts.faults.map((fault) => withOlderAge(fault, earlier)) };
  entry.earlierFaults = earlier;
  entry.faultsAt = nowSeconds;
}

/** Prepares for the first report of the node's new process. */
export function beginStart(entry: Entry, nowSeconds: number): void {
  if (entry.report !== null)
    entry.formerStarts = [entry.report.startedAt, ...entry.formerStarts].slice(0, rememberedStarts);
  if (entry.facts.faults.length > 0)
    entry.earlierFaults = aged(entry.facts.faults, nowSeconds - entry.faultsAt);
  entry.faultsAt = nowSeconds;
  entry.reportsSince = nowSeconds;
}

/** A node of which only the ID is known. */
export function unseenNode(id: string): NodeRecord {
  return record(id, emptyEntry(id), 0);
}

export function emptyEntry(id: string): Entry {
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

export function record(id: string, entry: Entry, nowSeconds: number, topology?: Topology): NodeRecord {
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

/** The facts of a report, and the previous ones that it omits. */
export function mergeFacts(before: Entry["facts"], report: NodeReport, replacesAll: boolean): Entry["facts"] {
  const base = replacesAll ? { ...blankRecord, id: before.id } : before;
  // Most reports have one fact or none.
  let merged: Partial<Record<keyof NodeFacts, unknown>> | undefined;
  for (const name in report) {
    if (!isFactName(name) || report[name] === undefined) continue;
    merged ??= { ...base };
    merged[name] = shared(before[name], report[name]);
  }
  return (merged as Entry["facts"] | undefined) ?? base;
}
