// core: pure
import { hitJobs } from "@ringrift/cluster-monitor";
import {
  type AlertRow,
  type Cause,
  type FirstRun,
  isDrill,
  isSameFault,
  joinGpuFaults,
  joinIncidents,
  type LeaderView,
  type LiveHandling,
  type LiveNeed,
  type LiveSummary,
  listConcerns,
  type NodeHealth,
  nextCommand,
  type OpenFault,
  type Scheduler,
  type StatusCluster,
  type StatusHeadline,
  type StatusPipeline,
  type ViewNode,
} from "@ringrift/protocol";
import type { Identity } from "../../options.ts";

/** More rows are no help to one person; the page of alerts has them all. */
const mostNeeds = 100;
const mostOthers = 4;
const mostJobs = 8;
const mostDrains = 20;

export interface LiveParts {
  readonly identity: Identity;
  readonly headline: StatusHeadline;
  readonly view: LeaderView;
  readonly ownFaults: readonly OpenFault[];
  readonly alerts: readonly AlertRow[];
  readonly firstRun: FirstRun | undefined;
  readonly leaderId: string | null;
  readonly quorum: StatusCluster["quorum"];
  readonly pipeline: Pick<StatusPipeline, "state" | "known" | "text" | "unasked">;
  readonly scheduler: Scheduler | null;
  node(id: string): NodeHealth | null;
  readonly wallSeconds: number;
}

/** What the first screen of the page shows, from what the leader decided. */
export function composeLiveSummary(parts: LiveParts): LiveSummary {
  const { identity, headline, view, ownFaults, alerts, wallSeconds } = parts;
  const faults = [...ownFaults, ...view.faults].filter(({ severity }) => severity !== "info");
  const concerns = listConcerns({ nodes: view.nodes.map((node) => withLink(node, parts)), faults }, alerts);
  const rows = joinIncidents(concerns, wallSeconds);
  const { held, have, need, voters } = parts.quorum;
  const { state, known, text, unasked } = parts.pipeline;
  const open = alerts.filter(({ state }) => state !== "resolved");
  const { drains = [] } = view.recovery ?? {};
  const down = drains.flatMap(({ node, state }) => (state === undefined ? [] : node));
  return {
    ...view.score,
    clusterId: identity.clusterId,
    server: { id: identity.id, version: identity.version },
    headline: { severity: headline.tone ?? headline.severity, title: headline.title },
    counts: view.counts,
    training: { state, known, text: unasked ? "" : text },
    leaderId: parts.leaderId,
    quorum: { held, have, need, of: voters.length },
    needs: rows.slice(0, mostNeeds).map((row) => needOf(row, open, parts)),
    drained: drains.map(({ node }) => node),
    ...(down.length === 0 ? {} : { down }),
    moreNeeds: Math.max(0, rows.length - mostNeeds),
    ...(parts.firstRun === undefined ? {} : { firstRun: parts.firstRun }),
  };
}

/** The leader's view does not say which nodes it has stopped hearing. */
function withLink(
  node: ViewNode,
  parts: LiveParts,
): ViewNode & Partial<Pick<NodeHealth, "link" | "lastSeenSeconds">> {
  const own = node.state === "unknown" || node.state === "degraded" ? parts.node(node.id) : null;
  return own === null ? node : { ...node, link: own.link, lastSeenSeconds: own.lastSeenSeconds };
}

function needOf(cause: Cause, open: readonly AlertRow[], parts: LiveParts): LiveNeed {
  const { id, nodes, fault, handled, isNew } = cause;
  const { drains = [] } = parts.view.recovery ?? {};
  const hit = nodes.flatMap((name) => parts.node(name) ?? []);
  const faults = hit
    .flatMap((node) => joinGpuFaults(node.faults, node.gpus?.length ?? null))
    .filter((one) => one.severity !== "info" && !isDrill(one));
  const others = id === null ? [] : faults.filter((other) => !isSameFault(other, fault));
  const ofOthers = open.filter(
    (alert) => alert.node === id && others.some((other) => isSameFault(other, alert)),
  );
  const { kind, subject, severity, summary, action, evidence } = fault;
  return {
    node: id,
    ...(nodes.length < 2 ? {} : { nodes }),
    fault: {
      ...{ kind, severity, summary, action },
      ...(nodes.length > 0 || id !== null ? {} : { subject }),
      ...(evidence === undefined ? {} : { evidence }),
    },
    ...(fault.backSeconds !== undefined ? { phase: "back" } : isNew ? { phase: "new" } : {}),
    since: cause.alerts[0]?.since ?? Math.round(parts.wallSeconds - fault.ageSeconds),
    others: othersText(others, id === null ? faults.length - nodes.length : others.length),
    jobs: [...new Set(hit.flatMap(hitJobs))].slice(0, mostJobs),
    command: nodes.length === 0 ? null : nextCommand(fault, nodes, parts.scheduler, drains),
    drains: drains.filter(({ node }) => nodes.includes(node)).slice(0, mostDrains),
    alerts: [...cause.alerts, ...ofOthers].map((alert) => alert.id),
    handled: handled === null ? null : handlingOf(handled),
  };
}

/** The first of them by name, and how many more there are; of several nodes only how many. */
function othersText(others: readonly OpenFault[], count: number): readonly string[] {
  const named = others.slice(0, mostOthers).map(({ summary }) => summary);
  const more = count - named.length;
  return more <= 0 ? named : [...named, `${more} more ${more === 1 ? "fault" : "faults"}`];
}

function handlingOf({ acknowledged, silenced }: AlertRow): LiveHandling | null {
  if (acknowledged !== null)
    return { how: "acknowledged", by: acknowledged.by, reason: acknowledged.reason, until: null };
  if (silenced === null) return null;
  return { how: "silenced", by: silenced.by, reason: silenced.reason, until: silenced.until };
}
