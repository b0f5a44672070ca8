// core: pure

import { countNewAlerts } from "@ringrift/alerts/internal";
import { countedAgents, gpuCounts, isAvailable, isSchedulable } from "@ringrift/cluster-monitor/internal";
import type { StoppedNodes } from "@ringrift/node-state/internal";
import {
  type ClusterScore,
  createFault,
  type GateDecision,
  type LeaderView,
  type NodeCounts,
  type NodeHealth,
  type OpenFault,
  type ViewNode,
} from "@ringrift/protocol";
import { byUrgency } from "@ringrift/protocol/internal";
import { type SystemHealth, type SystemInputs, UnifiedHealthManager } from "@ringrift/scorer";
import type { ClusterFacts } from "../state/cluster-store.ts";
import { electionOf, etcdFaults } from "../state/election.ts";
import { withGateQueries } from "../state/gate-queries.ts";
import { isServerExcluded, mismatchedVoters, mismatchFaults } from "../state/listed-servers.ts";

/** The number of expected agents that have never reported; 0 during the startup period. */
function neverReported({ nodes, expectedNodes, isSettled }: ClusterFacts): number {
  const inUse = nodes.filter(({ role, state }) => role === "agent" && state !== "retired");
  return isSettled ? Math.max(0, expectedNodes - inUse.length) : 0;
}

/** An agent upgrade and the removal of a departed node take less time than this. */
const restartSeconds = 60;

type ShutDown = NonNullable<SystemInputs["nodes"]>["shutDown"];

/** Undefined until a node has been shut down for longer than a restart takes. */
function shutDownNodes({ nodes, stopped }: ClusterFacts): ShutDown {
  const all = countedAgents(nodes).filter(({ link }) => link === "left");
  const restarting = all.filter(({ lastSeenSeconds }) => (lastSeenSeconds ?? 0) < restartSeconds);
  if (restarting.length === all.length) return undefined;
  return { online: restarting.filter(({ id }) => !stopped.has(id)).length, total: all.length };
}

/** The inputs of the score. Unknown nodes are excluded, and a node that is down counts only as offline. */
export function systemInputs(facts: ClusterFacts, shutDown?: ShutDown): SystemInputs {
  const { mesh, thresholds } = facts;
  const agents = countedAgents(facts.nodes).filter(({ link }) => link !== "left");
  const known = agents.filter(({ state }) => state !== "unknown");
  const expected = known.length + neverReported(facts);
  const newAlerts = countNewAlerts(facts.alerts, thresholds.ERROR_WINDOW_SECONDS);
  // A connected majority without a leader is equivalent to a lost quorum.
  const quorumHeld = !facts.isQuorumNeeded ? null : mesh.quorum.held && mesh.leaderId !== null;
  const cause = quorumHeld === false ? electionOf(mesh).problem?.cause : null;
  const quorum = { quorumHeld, ...(cause != null && { quorumLossReason: `There is no leader (${cause})` }) };
  if (expected === 0 && shutDown === undefined)
    return { nodes: null, circuits: null, recentErrors: null, recoveries: null, ...quorum };
  return {
    nodes: {
      online: known.filter(isAvailable).length,
      expected,
      unknown: agents.length - known.length,
      justLeft: facts.justLeft,
      ...(shutDown && { shutDown }),
    },
    circuits: known.filter(({ state }) => state !== "offline").flatMap(({ circuits }) => circuits),
    recentErrors: newAlerts.count,
    recentErrorNodes: newAlerts.nodes / Math.max(1, agents.length + facts.justLeft.total),
    recoveries: recoveriesOf(facts, agents),
    ...quorum,
    fresh: known.length > 0 || shutDown !== undefined,
  };
}

const unavailableSeconds = 1800;
const daySeconds = 86_400;

/** A failed node counts once it has recovered, or has been unavailable for 30 minutes. */
function recoveriesOf(
  { stopped, returned }: ClusterFacts,
  agents: readonly NodeHealth[],
): NonNullable<SystemInputs["recoveries"]> {
  const unavailable = agents.filter(({ id }) => {
    const seconds = stopped.get(id) ?? 0;
    return seconds >= unavailableSeconds && seconds < daySeconds;
  });
  return { succeeded: returned.size, finished: returned.size + unavailable.length };
}

/** Computes the leader's view. `gateOf` decides from the score whether the pipeline may run. */
export function evaluateCluster(
  facts: ClusterFacts,
  gateOf: (score: SystemHealth) => GateDecision,
): LeaderView {
  const { thresholds } = facts;
  const scoreOf = (shutDown?: ShutDown): SystemHealth =>
    new UnifiedHealthManager({ read: () => systemInputs(facts, shutDown), thresholds }).getSystemHealth();
  // Clean shutdowns lower the score but never pause training: jobs can outlive a stopped agent.
  const gateScore = scoreOf();
  const shutDown = shutDownNodes(facts);
  return composeView(facts, shutDown === undefined ? gateScore : scoreOf(shutDown), gateOf(gateScore));
}

/** Composes the view from this process's facts and the resulting score. */
export function composeView(facts: ClusterFacts, score: ClusterScore, gate: GateDecision): LeaderView {
  const { score: points, level, partial, reasons, components } = score;
  return {
    gate: withGateQueries(gate, facts.nodes),
    score: { score: points, level, partial, reasons, components },
    counts: {
      ...countNodes(facts.nodes, unscheduledNodes(facts)),
      ...(facts.justLeft.total === 0 ? {} : { justLeft: facts.justLeft.total }),
    },
    faults: clusterFaults(facts),
    nodes: listNodes(facts.nodes, facts.stopped),
    alerts: facts.alerts,
    notifications: facts.notifications,
    recovery: facts.recovery,
    returned: [...facts.returned],
    omitted: 0,
    isSettled: facts.isSettled,
  };
}

/** The drains lack the nodes that are NotReady, and those of a scheduler to which the leader has read-only access. */
function unscheduledNodes({ recovery, alerts }: ClusterFacts): ReadonlySet<string> {
  const removed = alerts.filter(
    ({ kind, goneSeconds }) => kind === "node_out_of_service" && goneSeconds === null,
  );
  return new Set([...recovery.drains, ...removed].flatMap(({ node }) => node ?? []));
}

function countNodes(nodes: readonly NodeHealth[], drained: ReadonlySet<string>): NodeCounts {
  const agents = countedAgents(nodes);
  const takeWork = agents.filter((node) => isSchedulable(node, drained));
  const sum = (of: readonly NodeHealth[], count: (node: NodeHealth) => number | null | undefined): number =>
    of.reduce((total, node) => total + (count(node) ?? 0), 0);
  return {
    total: agents.length,
    takeWork: takeWork.length,
    unknown: agents.filter(
      (node) => node.state === "unknown" || (node.link === "suspect" && isAvailable(node)),
    ).length,
    // The GPUs of an unresponsive node still count toward the total.
    gpus: sum(agents, (node) => gpuCounts(node)?.total ?? node.expectedGpus),
    usableGpus: sum(takeWork, (node) => gpuCounts(node)?.healthy),
  };
}

export function clusterFaults(facts: ClusterFacts): OpenFault[] {
  const { mesh } = facts;
  const missing = neverReported(facts);
  const never = `${missing} expected ${missing === 1 ? "node is" : "nodes are"} missing or retired`;
  const faults = missing === 0 ? [] : [open(createFault("nodes_never_reported", "cluster", never), 0)];
  if (mesh.massFailure !== null) {
    const { suspects, agents, ageSeconds } = mesh.massFailure;
    const summary = `${suspects} of ${agents} agents stopped responding simultaneously`;
    faults.push(open(createFault("many_nodes_silent", "cluster", summary), ageSeconds));
  }
  // From an excluded server's perspective, every other server looks faulty.
  const serverFaults = isServerExcluded(mesh)
    ? []
    : [...mismatchFaults(mesh), ...unseenServers(facts), ...etcdFaults(mesh).map((fault) => open(fault, 0))];
  const all = [...faults, ...serverFaults, ...facts.moreFaults];
  const { rules } = facts;
  return rules === undefined ? all : all.map((fault) => rules.changed(fault));
}

/** A server that was never seen has no node entry to carry its fault. */
function unseenServers({ mesh, nodes }: ClusterFacts): readonly OpenFault[] {
  const { quorum, servers = [] } = mesh;
  const differing = mismatchedVoters(mesh);
  const unreachable = quorum.voters.filter(({ id, reachable }) => !reachable && !differing.includes(id));
  const known = nodes.filter(
    ({ id, role, link }) =>
      role === "server" &&
      link !== "alive" &&
      !servers.some(({ name, state }) => name === id && state === "differs"),
  );
  if (unreachable.length <= known.length || !quorum.held) return [];
  const summary = `${unreachable.length} of ${quorum.voters.length} servers ${unreachable.length === 1 ? "is" : "are"} unreachable`;
  const evidence = unreachable.map(({ id }) => id).join(", ");
  return [open(createFault("server_down", "cluster", summary, { evidence }), 0)];
}

function open(fault: Omit<OpenFault, "ageSeconds">, ageSeconds: number): OpenFault {
  return { ...fault, ageSeconds: Math.round(ageSeconds) };
}

/** Nodes that are not healthy, have a fault or have not recovered yet, worst first. */
function listNodes(nodes: readonly NodeHealth[], stopped: StoppedNodes): ViewNode[] {
  return nodes
    .filter(
      ({ id, state, faults }) =>
        state !== "retired" && (state !== "healthy" || faults.length > 0 || stopped.has(id)),
    )
    .sort((a, b) => urgencyOf(a, b))
    .map(({ id, role, state, faults }) => ({
      id,
      role,
      state,
      faults: faults.map((fault) => ({ ...fault, ageSeconds: Math.round(fault.ageSeconds) })),
      stoppedSeconds: stopped.get(id) ?? null,
    }));
}

function urgencyOf(a: NodeHealth, b: NodeHealth): number {
  const [first, second] = [a.faults[0], b.faults[0]];
  if (first === undefined || second === undefined)
    return Number(first === undefined) - Number(second === undefined);
  return byUrgency(first, second);
}
