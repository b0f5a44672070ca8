// core: pure

import { electionOf, type Identity } from "@ringrift/cluster-state/internal";
import type { MeshStatus } from "@ringrift/mesh";
import { isQuorumAtRisk, joinIncidents, listConcerns } from "@ringrift/presentation/internal";
import type { LiveSummary, NodeHealth, ViewNode } from "@ringrift/protocol";
import type { StatusPipeline } from "@ringrift/protocol/internal";
import type { Situation } from "../status/situation.ts";
import { type AlertCardInputs, alertCardOf } from "./alert-card.ts";

/** A longer list is not useful to an operator; the alerts page has the rest. */
const maxCards = 100;

interface LiveParts extends Situation, Omit<AlertCardInputs, "drains" | "isAlone"> {
  readonly identity: Identity;
  readonly mesh: MeshStatus;
  readonly automation?: LiveSummary["automation"];
  readonly pipeline: Pick<StatusPipeline, "state" | "known" | "text" | "unasked">;
}

/** The summary on the dashboard's home page, composed from the leader's view. */
export function composeLiveSummary(parts: LiveParts): LiveSummary {
  const { identity, mesh, headline, view, ownFaults, alerts, wallSeconds } = parts;
  const faults = [...ownFaults, ...view.faults].filter(({ severity }) => severity !== "info");
  const concerns = listConcerns({ nodes: view.nodes.map((node) => withLink(node, parts)), faults }, alerts);
  const rows = joinIncidents(concerns, wallSeconds);
  const election = electionOf(mesh);
  const { held, have, need, voters } = mesh.quorum;
  const { state, known, text, unasked } = parts.pipeline;
  const { drains = [], schedulable, remedies, repairs } = view.recovery ?? {};
  const down = drains.flatMap(({ node, state }) => (state === undefined ? [] : node));
  const cardParts = { ...parts, drains, schedulable, remedies, repairs, isAlone: view.counts.total === 1 };
  return {
    ...view.score,
    clusterId: identity.clusterId,
    server: { id: identity.id, version: identity.version },
    headline: { severity: headline.tone ?? headline.severity, title: headline.title },
    counts: view.counts,
    training: { state, known, text: unasked ? "" : text },
    leaderId: mesh.leaderId,
    quorum: { held, have, need, of: voters.length },
    election: election.summary,
    isQuorumAtRisk: isQuorumAtRisk(election, mesh.quorum),
    needs: rows.slice(0, maxCards).map((row) => alertCardOf(row, cardParts)),
    drained: drains.map(({ node }) => node),
    ...(down.length === 0 ? {} : { down }),
    schedulable,
    repairing: repairs?.flatMap(({ node, state, isPaused }) =>
      state === "running" && !isPaused ? node : [],
    ),
    automation: parts.automation,
    moreNeeds: Math.max(0, rows.length - maxCards),
    ...(parts.firstRun === undefined ? {} : { firstRun: parts.firstRun }),
  };
}

/** The leader's view does not say which nodes have missed heartbeats. */
function withLink(
  node: ViewNode,
  parts: LiveParts,
): ViewNode & Partial<Pick<NodeHealth, "link" | "lastSeenSeconds">> {
  const own = node.state === "unknown" || node.state === "degraded" ? parts.node(node.id) : null;
  return own === null ? node : { ...node, link: own.link, lastSeenSeconds: own.lastSeenSeconds };
}
