import {
  briefSteps,
  type Cause,
  type ClusterState,
  isQuorumAtRisk,
  joinIncidents,
  listConcerns,
  planAdvice,
  schedulingText,
} from "@ringrift/presentation/internal";
import type { AdviceStep, AlertRow, OpenFault, StatusDocument } from "@ringrift/protocol";
import { jobOfSubject, type StatusNode, shellWord } from "@ringrift/protocol/internal";
import { adviceLines } from "./advice-lines.ts";
import { automationNotice, policyLines } from "./automation-screen.ts";
import { clusterStateOf } from "./cluster-state.ts";
import { causeName, clusterName, concernText, isOfConcern, namesText } from "./concern-text.ts";
import { leaderText, problemText } from "./election-text.ts";
import { faultTone } from "./fault-tone.ts";
import { firstRunBlocks } from "./first-run-screen.ts";
import { mostShown } from "./row-filter.ts";
import { daemonsTable, nodesTable } from "./screens.ts";
import { setupNoteBlocks } from "./setup-note.ts";
import { dateTime, glyphs, pad, type Tone, textWidth, tint, wrap } from "./table.ts";

export interface StatusScreenOptions {
  /** Addresses that were asked first and did not answer. */
  readonly failed: readonly string[];
  /** Also the election, the score, every node and every daemon. */
  readonly all: boolean;
}

const headlineTones = { ok: "ok", warning: "warn", critical: "bad", unknown: "dim" } as const;

/**
 * The screen of `ringrift status`: which nodes need a person, why, since when and what to do; then
 * the cluster's capacity, and the election if it is at risk.
 */
export function statusScreen(status: StatusDocument, options: StatusScreenOptions): string {
  const { headline, nodes, faults, firstRun, refusedNote, automation } = status;
  const tone = headlineTones[headline.tone ?? headline.severity];
  const concerns = listConcerns({ nodes, faults: faults.filter(isOfConcern) }, status.alerts);
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const cluster = clusterStateOf(status);
  const rows = joinIncidents(concerns, status.timestamp).map((cause) => rowOf(cause, byId, status, cluster));
  const job = jobOfSubject(concerns[0]?.fault.subject ?? "");
  const node = concerns.find(({ id }) => id !== null)?.id ?? null;
  const worst =
    job !== null ? `${jobCommand(job.id)}    ` : node !== null ? `ringrift node ${shellWord(node)}    ` : "";
  const more = rows.length - mostShown;
  const causes = rows.filter(({ handled }) => handled === "").length;
  const isJoined = causes > 0 && rows.length < concerns.length;
  const causesText = isJoined ? `${causes} ${causes === 1 ? "cause" : "causes"}, ` : "";
  const blocks = [
    `${tint(`${glyphs[tone]} ${firstRun?.title ?? headline.title}`, tone)}   ${tint(`${causesText}${askedText(status, options)}`, "dim")}`,
    ...(rows.length === 0
      ? []
      : [
          rows
            .slice(0, mostShown)
            .map((row) => rowText(row, rows))
            .join("\n"),
        ]),
    ...(more > 0 ? [`and ${more} more: ringrift nodes`] : []),
    ...(refusedNote === undefined ? [] : [wrap(`${refusedNote.title}: ${refusedNote.text}`, 0)]),
    ...setupNoteBlocks(
      nodes
        .filter(({ role, retired }) => role === "agent" && retired === null)
        .map(({ notMonitored = [] }) => notMonitored),
    ),
    ...(firstRun === undefined ? [] : firstRunBlocks(firstRun, options.all)),
    automation ? automationNotice(automation) : "",
    [
      ...clusterLines(status, options.all),
      ...(options.all && automation ? policyLines(automation) : []),
    ].join("\n"),
    ...(options.all ? details(status) : []),
    tint(`more: ${worst}${options.all ? "ringrift events" : "ringrift status --all"}`, "dim"),
  ];
  return blocks.filter(Boolean).join("\n\n");
}

/** A user can choose the ID, so it must not be read as an option either. */
function jobCommand(id: string): string {
  return `ringrift job ${id.startsWith("-") ? "-- " : ""}${shellWord(id)}`;
}

interface Row {
  readonly name: string;
  readonly fault: OpenFault;
  /** What happened, since when, and what it hit. */
  readonly what: string;
  /** Its nodes and their scheduler state. */
  readonly remarks: readonly string[];
  readonly steps: readonly AdviceStep[];
  /** To be copied, so they are not wrapped. */
  readonly commands: readonly string[];
  /** The person who handles it; empty without one. */
  readonly handled: string;
}

function rowOf(
  cause: Cause,
  byId: ReadonlyMap<string, StatusNode>,
  status: StatusDocument,
  cluster: ClusterState,
): Row {
  const { nodes, fault, handled, alerts } = cause;
  const name = causeName(cause);
  const [alert] = alerts;
  const steps = briefSteps(planAdvice(fault, nodes, cluster, alerts));
  return {
    name,
    fault,
    what: concernText(
      cause,
      nodes.flatMap((id) => byId.get(id) ?? []),
    ),
    remarks: [
      name === clusterName ? (fault.evidence ?? "") : nodes.length < 2 ? "" : namesText(nodes),
      schedulingText(nodes, status, dateTime),
    ],
    steps,
    commands: nodes.length < 2 || alert === undefined ? [] : [`ringrift ack ${shellWord(alert.id)} --same`],
    handled: handledText(handled),
  };
}

function handledText(row: AlertRow | null): string {
  if (row === null) return "";
  const { acknowledged, silenced } = row;
  const said = acknowledged ?? silenced;
  const by = said === null || said.by === "" ? "" : ` by ${said.by}`;
  const reason = said === null || said.reason === "" ? "" : `: ${said.reason}`;
  return `${acknowledged === null ? "silenced" : "acknowledged"}${by}${reason}`;
}

function rowText({ name, fault, what: text, handled, ...more }: Row, rows: readonly Row[]): string {
  const width = Math.max(...rows.map((row) => textWidth(row.name)));
  const tone: Tone = handled === "" ? faultTone(fault) : "dim";
  const mark = `${glyphs[tone]} ${pad(name, width)}  `;
  const what = wrap(text, textWidth(mark)).trimStart();
  if (handled !== "") return tint(`${mark}${what}\n${wrap(handled, mark.length)}`, tone);
  const remarks = more.remarks.filter((text) => text !== "").map((text) => wrap(text, mark.length));
  const commands = more.commands.map((text) => " ".repeat(mark.length) + text);
  const below = [...remarks, ...adviceLines(more.steps, mark.length), ...commands].map(
    (text) => `\n${tint(text, "dim")}`,
  );
  return `${tint(mark, tone)}${what}${below.join("")}`;
}

function askedText({ cluster, node, timestamp }: StatusDocument, { failed }: StatusScreenOptions): string {
  const time = `${new Date(timestamp * 1000).toISOString().slice(11, 16)} UTC`;
  const missing =
    failed.length === 0 ? "" : ` (${failed.map((address) => new URL(address).host).join(", ")} unreachable)`;
  return `${cluster.id}, ${time}, via ${node.id}${missing}`;
}

function clusterLines(status: StatusDocument, all: boolean): string[] {
  const { counts, drains, pipeline, cluster, score, faults } = status;
  const { total, takeWork, gpus, usableGpus } = counts;
  const { leaderId } = cluster;
  const { election } = cluster;
  const { summary, problem } = election;
  const isAtRisk = isQuorumAtRisk(election, cluster.quorum);
  const electionLine = `${summary}, leader ${leaderText(leaderId, problem)}, score ${score ?? "unknown"}`;
  // A server reports this as a fault, after a grace period.
  const isExplained =
    status.node.role === "server" || faults.some(({ kind }) => kind === "no_server_reached");
  const down = drains.flatMap(({ node, state }) => (state === undefined ? [] : node));
  const drained = drains.length - down.length;
  const isPaused = pipeline.state === "paused" && pipeline.unasked !== true;
  const now = [
    ...(total === 0 ? [] : [`${takeWork} of ${total} ${total === 1 ? "node" : "nodes"} usable`]),
    ...(drained === 0 ? [] : [`${drained} drained`]),
    ...(down.length === 0 ? [] : [`${down.length > 2 ? down.length : down.join(" and ")} down in Slurm`]),
    ...(gpus === 0 ? [] : [`${usableGpus} of ${gpus} GPUs usable`]),
    ...(isPaused ? ["training is paused"] : []),
  ];
  return [
    ...(now.length === 0 ? [] : [now.join(", ")]),
    ...(isAtRisk ? [tint(electionLine, "warn")] : all ? [electionLine] : []),
    ...(problem === null || cluster.quorum.held || isExplained
      ? []
      : [tint(wrap(problemText(problem), 0), "warn")]),
    ...(isPaused ? [tint(pipeline.text, "warn")] : []),
  ];
}

function details(status: StatusDocument): string[] {
  const { reasons, components, nodes, daemons, cluster } = status;
  const parts = Object.values(components).map(
    ({ score, weight, detail }) =>
      `  ${String(score === null ? "?" : Math.round(score)).padStart(3)} x ${Math.round(weight * 100)}%  ${detail}`,
  );
  return [
    wrap(cluster.election.detail, 0),
    [
      // Without its level: a mean can be HEALTHY while a node needs a person.
      `score ${status.score ?? "unknown"}`,
      ...parts,
      ...reasons.map((reason) => `  ${reason}`),
    ].join("\n"),
    nodesTable(nodes, status),
    ...(daemons.length === 0 ? [] : [daemonsTable(daemons)]),
  ];
}
