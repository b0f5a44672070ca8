// core: pure
import type { StatusCluster } from "@ringrift/protocol";
import { counted, durationText, type ElectionStatus } from "@ringrift/protocol/internal";

interface Obstacle {
  readonly summary: string;
  readonly action: string;
}

/** Only servers know the optional facts. */
interface ElectionFacts extends Pick<StatusCluster, "leaderId" | "elector" | "quorum"> {
  readonly etcd?: (NonNullable<ElectionStatus["etcd"]> & { readonly error: Obstacle | null }) | undefined;
  readonly waiting?: Obstacle | undefined;
  readonly peerLeaderId?: string | null;
}

interface BackendStatus extends Omit<ElectionStatus, "problem"> {
  readonly cause: string | null;
  /** What to do if there is no leader. */
  readonly action: string;
}

const askServer = "Run `ringrift leader` on each server for details.";

/** The one description of leader election that the API, CLI, dashboard and notifications share. */
export function describeElection(facts: ElectionFacts): ElectionStatus {
  const { leaderId, elector, quorum, waiting } = facts;
  const isConnected = quorum.have > 0 || connectedCount(quorum) > 0;
  if (leaderId === null && !isConnected && !facts.etcd && !waiting) return disconnected;
  // Agents infer the backend from the epoch, which lags behind during a migration.
  const isEtcd = quorum.need === 1 && (elector === "etcd" || quorum.voters.length > 1);
  const { cause: ofBackend, action, ...status } = isEtcd ? describeEtcd(facts) : describeBuiltin(facts);
  if (leaderId !== null) return { ...status, problem: null };
  const cause = waiting?.summary ?? ofBackend;
  const peerLeaderId = cause === null ? null : (facts.peerLeaderId ?? null);
  return {
    ...status,
    problem: {
      summary: `${peerLeaderId === null ? "the cluster" : "this server"} has no leader${cause === null ? "" : `: ${cause}`}`,
      cause,
      isWaiting: waiting !== undefined,
      impact:
        peerLeaderId === null
          ? "Agents, training jobs and status queries still work. Alerting, automatic draining and changes such as silences are suspended."
          : `Alerting continues under leader ${peerLeaderId}. This server serves status queries, but cannot lead or accept changes.`,
      action: waiting?.action ?? action,
      peerLeaderId,
    },
  };
}

/**
 * Whether the election needs attention: it has no leader, its tolerance is unknown, or failures have used the
 * tolerance up. A cluster of 1 or 2 servers that all work has no tolerance by design, and is not at risk.
 */
export function isQuorumAtRisk(
  { problem, tolerableFailures, etcd }: ElectionStatus,
  { voters }: Pick<ElectionFacts["quorum"], "voters">,
): boolean {
  if (problem !== null || tolerableFailures === null) return true;
  const hasFailure = voters.some(({ reachable }) => !reachable) || (etcd?.unavailableTo.length ?? 0) > 0;
  return hasFailure && tolerableFailures === 0;
}

const disconnected: ElectionStatus = {
  backend: "unknown",
  etcd: null,
  tolerableFailures: null,
  summary: "election status unknown",
  detail: "No cluster member has reported the election status.",
  tolerance: "",
  problem: {
    summary: "the leader is unknown",
    cause: null,
    isWaiting: false,
    impact: "Local checks and training jobs still work.",
    action: "Run `ringrift doctor` on this host.",
    peerLeaderId: null,
  },
};

function describeBuiltin({ quorum, waiting }: ElectionFacts): BackendStatus {
  const { held, have, need, voters } = quorum;
  const base = { backend: "builtin", etcd: null, cause: null } as const;
  const stalled = { ...base, tolerableFailures: null, tolerance: "" };
  // A server that takes part counts at least itself.
  if (waiting !== undefined || have === 0)
    return {
      ...stalled,
      summary: `built-in election on hold, ${connectedText(quorum)}`,
      detail: `The built-in election is on hold, with ${connectedText(quorum)}.`,
      action: askServer,
    };
  const summary = `built-in election, quorum ${have} of ${voters.length}`;
  const detail = `The built-in election has ${have} of ${counted(voters.length, "server")} voting and requires ${need}.`;
  if (!held)
    return {
      ...stalled,
      summary: `${summary}, ${need} required`,
      detail,
      action:
        "Run `ringrift leader` and start any servers that are down: a majority must be running and able to reach each other. If half or more are permanently lost, run `ringrift servers reset` on a surviving server.",
    };
  const spare = have - need;
  return {
    ...base,
    tolerableFailures: spare,
    summary: `${summary}, can lose ${spare}`,
    detail,
    tolerance:
      spare > 0
        ? `The cluster can lose ${spare} more and keep quorum.`
        : "One more server failure would cause a loss of quorum.",
    action: askServer,
  };
}

const etcdStates = {
  reachable: { word: "reachable", cause: null },
  unreachable: { word: "unreachable", cause: "etcd is unreachable" },
  rejected: { word: "denying access", cause: "etcd is denying access" },
  unknown: { word: "unavailable", cause: "the servers cannot use etcd" },
} as const;

function describeEtcd({ quorum, etcd: known }: ElectionFacts): BackendStatus {
  const { error, ...etcd }: NonNullable<ElectionFacts["etcd"]> = known ?? {
    endpoints: [],
    state: quorum.held ? "reachable" : "unknown",
    forSeconds: null,
    unavailableTo: [],
    error: null,
  };
  const { word, cause } = etcdStates[etcd.state];
  const age = etcd.forSeconds === null ? "" : ` for ${durationText(Math.round(etcd.forSeconds))}`;
  const state =
    known === undefined
      ? `The servers report that etcd is ${word}.`
      : `etcd at ${etcd.endpoints.join(", ")} has been ${word}${age}.`;
  const base = {
    backend: "etcd",
    etcd,
    cause,
    summary: `etcd ${word}${cause === null ? "" : age}, ${connectedText(quorum)}`,
    detail: error === null ? state : `${state} ${error.summary}.`,
    action:
      cause === null || known === undefined
        ? askServer
        : error?.action || "Check that etcd has a quorum and is reachable from the servers.",
  } as const;
  if (!quorum.held || cause !== null) return { ...base, tolerableFailures: null, tolerance: "" };
  const { length: without } = etcd.unavailableTo;
  const spare = Math.max(0, connectedCount(quorum) - without - 1);
  // Agents do not know whether every server reaches etcd.
  const bound = known === undefined && spare > 0 ? "up to " : "";
  return {
    ...base,
    tolerableFailures: spare,
    summary: `${base.summary}${without === 0 ? "" : ` (${without} without etcd)`}, can lose ${bound}${spare}`,
    tolerance:
      spare > 0
        ? `Any server that reaches etcd can lead, so the cluster can lose ${bound}${counted(spare, "server")}.`
        : "Only 1 server can lead. High availability with etcd requires 2.",
  };
}

function connectedCount({ voters }: ElectionFacts["quorum"]): number {
  return voters.filter(({ reachable }) => reachable).length;
}

function connectedText(quorum: ElectionFacts["quorum"]): string {
  return `${connectedCount(quorum)} of ${counted(quorum.voters.length, "server")} connected`;
}
