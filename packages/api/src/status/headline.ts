// core: pure

import { blocksTraining } from "@ringrift/cluster-state/internal";
import {
  briefAdvice,
  type Cause,
  type ClusterState,
  type Concern,
  isAutomated,
  joinIncidents,
  listConcerns,
  planAdvice,
} from "@ringrift/presentation/internal";
import type { AlertRow, Fault, JobOwner, LeaderView, OpenFault, ViewNode } from "@ringrift/protocol";
import {
  capitalized,
  durationText,
  jobOfSubject,
  jobText,
  type StatusHeadline,
} from "@ringrift/protocol/internal";
import { isUnhandledCritical } from "../alerted-faults.ts";
import { lostCapacity } from "./lost-capacity.ts";

const maxDescribed = 3;
const maxNamed = 10;
const maxInGroup = 3;

/** A snapshot of the cluster, from which the headline is composed. */
export interface HeadlineFacts {
  readonly view: LeaderView;
  /** Faults in this process's own connection to the cluster. */
  readonly ownFaults?: readonly OpenFault[];
  readonly alerts?: readonly AlertRow[];
  /** Called only if there is a fault to describe. */
  readonly cluster?: () => ClusterState;
  /** Looks up a running job's array ID or pod name, which a fault's subject lacks. */
  readonly jobOwner?: (job: Pick<JobOwner, "kind" | "id">) => JobOwner | undefined;
  /** The host's clock, as a Unix timestamp. */
  readonly wallSeconds?: number;
}

/**
 * The headline of the status, the check and the dashboard: how many nodes need attention, then the worst
 * ones, each with its age and recommended action.
 */
export function composeHeadline(facts: HeadlineFacts): StatusHeadline {
  const { view, ownFaults = [], alerts = [], wallSeconds = 0 } = facts;
  const faults = [...ownFaults, ...view.faults];
  const all = listConcerns({ nodes: view.nodes, faults }, alerts);
  const entries = all.filter(({ handled }) => handled === null);
  const pause = blocksTraining(view.gate) ? ["training is paused"] : [];
  const refused = entries.filter(isRejection);
  const others = entries.filter((entry) => !isRejection(entry));
  // The rejection already explains why there is no data from these nodes.
  const areAllRefused =
    refused.length > 0 && others.length === 0 && view.counts.unknown === view.counts.total;
  const lost = lostCapacity(view, alerts);
  const cluster = [
    ...(areAllRefused ? [] : [titleOf(facts, others, lost.causes)]),
    ...pause,
    ...handledTexts(all),
  ].join(", ");
  const title = [...ownFaults.map(({ summary }) => summary), ...refusedTitle(refused), cluster]
    .filter((text) => text !== "")
    .map(capitalized)
    .join(". ");
  const named = joinIncidents(entries, wallSeconds).filter(({ fault }) => !ownFaults.includes(fault));
  const state = (named.length > 0 && facts.cluster?.()) || { drains: [] };
  const details = [
    ...named.slice(0, maxDescribed).map((cause) => describe(cause, state)),
    ...moreText(named.slice(maxDescribed)),
  ];
  // A new fault may hide an older one of its node, which still counts.
  const lasting = all.some(({ isNew }) => isNew)
    ? listConcerns({ nodes: view.nodes.map(({ state, ...node }) => node), faults }, alerts)
    : all;
  const severity =
    lost.isCritical || alerts.some(isUnhandledCritical) ? "critical" : severityOf(view, lasting);
  const tone = toneOf(severity, entries);
  return {
    severity,
    ...(tone === severity ? {} : { tone }),
    title,
    text: details.length === 0 ? title : `${title}. ${details.join(" ")}`,
  };
}

/** For a server that temporarily cannot reach its peers: missing data does not indicate cluster health. */
export function waitingHeadline(title: string): StatusHeadline {
  return { severity: "unknown", title, text: `${title}. Retry in a few seconds.` };
}

function titleOf(
  { view, jobOwner }: HeadlineFacts,
  concerns: readonly Concern[],
  causes: readonly string[],
): string {
  const { counts, nodes } = view;
  const { total, takeWork, unknown } = counts;
  const entries = concerns.filter((concern) => !concern.isNew && !isRecovering(concern));
  const recovering = concerns.filter(isRecovering).length;
  const changing = [
    ...counted(concerns.length - entries.length - recovering, "new fault", "new faults"),
    ...counted(recovering, "is recovering", "are recovering"),
  ];
  const jobs = jobsTitle(entries, jobOwner);
  const agents = entries.filter(({ id, role }) => id !== null && role === "agent");
  const critical = agents.filter(({ fault }) => fault.severity === "critical").length;
  if (critical > 0) {
    const need = `${total === 1 ? "node" : "nodes"} ${critical === 1 ? "needs" : "need"} attention`;
    return [`${critical} of ${total} ${need}`, ...changing, ...jobs].join(", ");
  }
  if (total === 0) return emptyTitle(view);
  if (unknown === total) return `No data from ${total} ${total === 1 ? "node" : "nodes"}`;
  const share = takeWork === total ? "All" : `${takeWork} of`;
  const working =
    total === 1
      ? `The node is ${takeWork === 1 ? "usable" : "not usable"}`
      : `${share} ${total} nodes are usable`;
  const warnings = entries.filter(({ fault }) => fault.severity === "warning").length;
  return [
    ...jobs.map(capitalized),
    jobs.length === 0 ? working : `${working.charAt(0).toLowerCase()}${working.slice(1)}`,
    ...causes,
    ...counted(unknown, "is unknown", "are unknown"),
    ...counted(nodes.filter(isShutDown).length, "is shut down", "are shut down"),
    ...changing,
    ...counted(warnings, "warning", "warnings"),
  ].join(", ");
}

function isShutDown({ faults }: ViewNode): boolean {
  return faults.some(({ kind }) => kind === "node_shut_down" || kind === "node_not_back");
}

function isRejection({ fault }: Concern): boolean {
  return fault.kind === "agent_refused" || fault.kind === "name_taken";
}

/** "agent rejected: unknown key k1 (3 agents)", for the most frequent cause. */
function refusedTitle(refused: readonly Concern[]): readonly string[] {
  const bySummary = Map.groupBy(refused, ({ fault }) => fault.summary);
  const [first] = [...bySummary].sort(([, a], [, b]) => b.length - a.length);
  if (first === undefined) return [];
  const [summary, { length }] = first;
  return [
    length === 1 ? summary : `${summary} (${length} agents)`,
    ...counted(refused.length - length, "more rejected"),
  ];
}

/** "2 warnings"; empty for none. */
function counted(count: number, one: string, several: string = one): readonly string[] {
  return count === 0 ? [] : [`${count} ${count === 1 ? one : several}`];
}

/** "job 4711 is stuck", "3 jobs are stuck"; empty for none. */
function jobsTitle(entries: readonly Concern[], jobOwner: HeadlineFacts["jobOwner"]): readonly string[] {
  const critical = entries.filter(({ fault }) => fault.severity === "critical");
  const jobs = critical.flatMap(({ fault }) => jobOfSubject(fault.subject) ?? []);
  const [first] = jobs;
  if (first === undefined) return [];
  // The rules file can make other job faults critical.
  const areStuck = critical.filter(({ fault }) => fault.kind === "job_stuck").length === jobs.length;
  if (jobs.length > 1) return [`${jobs.length} jobs ${areStuck ? "are stuck" : "need attention"}`];
  const owner = jobOwner?.(first);
  // The subject of a single pod has its UID, not its name.
  const isUnnamed = owner === undefined && first.kind === "kubernetes" && !first.id.includes("/");
  const name = isUnnamed ? "a pod" : jobText(owner ?? first);
  return [`${name} ${areStuck ? "is stuck" : "needs attention"}`];
}

/** The title for a cluster that currently has no nodes. */
function emptyTitle({ faults: [fault], counts: { justLeft = 0 }, nodeListRevision = 0 }: LeaderView): string {
  if (fault !== undefined) return fault.summary;
  // The revision counts removals.
  if (justLeft === 0)
    return nodeListRevision > 0
      ? "No nodes remain: all were scaled down or forgotten"
      : "No nodes have reported yet";
  return `${justLeft} ${justLeft === 1 ? "agent was" : "agents were"} recently stopped`;
}

/** "2 acknowledged": these need no further attention, but are still shown. */
function handledTexts(concerns: readonly Concern[]): string[] {
  const automated = concerns.filter(
    ({ alert, handled, isNew }) => !isNew && !handled && alert && isAutomated(alert),
  );
  const handled = concerns.flatMap((concern) => concern.handled ?? []);
  const silenced = handled.filter(({ acknowledged }) => acknowledged === null).length;
  return [
    ...counted(automated.length, "handled by automation"),
    ...counted(handled.length - silenced, "acknowledged"),
    ...counted(silenced, "silenced"),
  ];
}

function isRecovering({ fault }: Concern): boolean {
  return fault.backSeconds !== undefined;
}

/** The display is never green with a new fault, or red for a fault that has cleared. */
function toneOf(
  severity: StatusHeadline["severity"],
  entries: readonly Concern[],
): StatusHeadline["severity"] {
  const critical = entries.filter(({ fault }) => fault.severity === "critical");
  if (severity === "critical" && critical.length > 0 && critical.every(isRecovering)) return "warning";
  const isQuiet = severity === "ok" || severity === "unknown";
  return isQuiet && entries.some((entry) => entry.isNew || isRejection(entry)) ? "warning" : severity;
}

function severityOf(
  { gate, counts, score, isSettled, nodes }: LeaderView,
  concerns: readonly Concern[],
): StatusHeadline["severity"] {
  const entries = concerns.filter(({ handled }) => handled === null);
  // A low score needs no further attention if operators have acknowledged or silenced the faults.
  const isHandled = concerns.length > entries.length;
  const has = (severity: Fault["severity"]): boolean =>
    entries.some(({ fault }) => fault.severity === severity);
  const isPausedNow = blocksTraining(gate) && gate.quietSeconds === null;
  if (has("critical") || (isPausedNow && !isHandled)) return "critical";
  const { total, unknown, justLeft = 0 } = counts;
  const byFaults = has("warning") ? "warning" : "ok";
  // There is no score while all agents restart.
  if (justLeft > 0 && (total === 0 || score.level === "UNKNOWN")) return unknown > 0 ? "unknown" : byFaults;
  if (unknown === total || (unknown > 0 && !isSettled)) return "unknown";
  // The agents may have been stopped along with the servers, and be about to connect.
  if (!isSettled && nodes.filter(isShutDown).length === total) return "unknown";
  if (score.level === "CRITICAL") return "critical";
  if (has("warning") || blocksTraining(gate)) return "warning";
  return score.level === "HEALTHY" || isHandled ? "ok" : "warning";
}

/** "gpu-3: GPU 5 fell off the bus (Xid 79), for 48 min. Drain the node, then reboot it." */
function describe(cause: Cause, cluster: ClusterState): string {
  const { nodes, fault, incident, isNew } = cause;
  const { summary, ageSeconds } = fault;
  const action = briefAdvice(planAdvice(fault, nodes, cluster));
  const more = nodes.length > maxInGroup ? ", …" : "";
  const names = nodes.length < 2 ? "" : ` (${nodes.slice(0, maxInGroup).join(", ")}${more})`;
  // The summary of a group alert already includes the node count.
  const isSelfContained = nodes.length === 0 || incident !== null;
  const what = isSelfContained ? capitalized(summary) : `${nameOf(cause)}${names}: ${summary}`;
  const age = ageSeconds < 1 ? "" : `, ${isNew ? "" : "for "}${durationText(ageSeconds)}`;
  const problem = asSentence(isRecovering(cause) ? what : `${what}${isNew ? ", new" : ""}${age}`);
  return action === "" ? problem : `${problem} ${asSentence(action)}`;
}

function nameOf({ id, nodes, fault }: Cause): string {
  return id ?? (nodes.length === 0 ? fault.summary : `${nodes.length} nodes`);
}

/** "And 2 more: gpu-4, 12 nodes." */
function moreText(causes: readonly Cause[]): string[] {
  if (causes.length === 0) return [];
  const names = causes.slice(0, maxNamed).map(nameOf);
  const rest = causes.length > maxNamed ? ", …" : "";
  return [`And ${causes.length} more: ${names.join(", ")}${rest}.`];
}

function asSentence(text: string): string {
  return text.endsWith(".") ? text : `${text}.`;
}
