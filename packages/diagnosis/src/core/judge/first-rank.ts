import { signalOf } from "../signals.ts";
import { type Evidence, isCrash } from "./evidence.ts";

function ranksOf(items: readonly Evidence[]): number[] {
  return [...new Set(items.flatMap(({ finding }) => finding.rank ?? []))];
}

function only(ranks: readonly number[]): number | null {
  return ranks.length === 1 ? (ranks[0] ?? null) : null;
}

/** The launchers' root causes, without the ranks that only reported the loss of a peer. */
function credibleRoots(own: readonly Evidence[], all: readonly Evidence[]): Evidence[] {
  const failing = new Set(ranksOf(own));
  const victims = new Set(ranksOf(all.filter(({ rule }) => rule.role === "consequence")));
  return all.filter(({ rule, finding }) => {
    if (rule.id !== "root_cause" || finding.rank === null || signalOf(finding) === 15) return false;
    return failing.has(finding.rank) || !victims.has(finding.rank);
  });
}

/** Attributes an error without a rank prefix to the launcher's root cause, if nothing else fits that exit. */
function rankFromLauncher(
  lead: Evidence,
  roots: readonly Evidence[],
  all: readonly Evidence[],
): number | null {
  const rank = only(ranksOf(roots));
  const root = roots[0]?.finding;
  if (rank === null || root === undefined) return null;
  const anonymous = all.filter(({ rule, finding }) => rule.role === "consequence" && finding.rank === null);
  if (anonymous.length === 0) return rank;
  // The watchdog aborts the ranks that waited, while the one that raised can hang in its cleanup.
  if (anonymous.some(({ rule }) => rule.id === "collective_timeout")) return null;
  const isAlone = root.numbers?.otherFailures === 0 && roots[0]?.log === lead.log;
  return isAlone ? rank : null;
}

function rankOfCrash(crashes: readonly Evidence[]): number | null {
  const isTied = crashes.some(({ finding }) => (finding.numbers?.sameExits ?? 0) > 0);
  return isTied ? null : only(ranksOf(crashes));
}

/** The rank that is shown to have failed first, or null. */
export function firstRank(lead: Evidence, own: readonly Evidence[], all: readonly Evidence[]): number | null {
  const crashes = own.filter(isCrash);
  if (lead.rule.id === "memory_limit")
    return rankOfCrash(crashes.filter(({ finding }) => signalOf(finding) === 9));
  if (lead.rule.namesNoRank) return null;
  if (isCrash(lead)) {
    // A launcher kills the ranks that ignore its SIGTERM after a timeout or a lost peer.
    const isCleanup = all.some(
      ({ rule, log, finding }) =>
        rule.id === "collective_timeout" && log === lead.log && finding.line < lead.finding.line,
    );
    return isCleanup ? null : rankOfCrash(crashes);
  }
  const peers = own.filter(
    ({ rule }) => rule.role === lead.rule.role && rule.verdict === lead.rule.verdict && !rule.namesNoRank,
  );
  const roots = credibleRoots(own, all);
  const ranks = ranksOf(peers);
  if (ranks.length === 0) return rankFromLauncher(lead, roots, all);
  if (ranks.length === 1 && lead.finding.rank !== null) return lead.finding.rank;
  const named = ranksOf(roots).filter((rank) => ranks.includes(rank));
  // Order counts only within a log that has every failing rank.
  const complete = [...Map.groupBy(peers, ({ log }) => log).values()].find(
    (log) => ranksOf(log).length === ranks.length,
  );
  const firstPrinted = complete?.[0]?.finding.rank ?? null;
  if (named.length === 0)
    return (
      firstPrinted ??
      (ranks.length === 1 && peers.every(({ rule }) => rule === lead.rule) ? only(ranks) : null)
    );
  if (firstPrinted === null) return only(named);
  return named.includes(firstPrinted) ? firstPrinted : null;
}

const lostPeerRules = new Set([
  "peer_lost",
  "daemon_lost",
  "ray_node_lost",
  "ray_head_lost",
  "jax_task_lost",
]);

/** The rank that exited without a message, if the launcher saw it first and other ranks lost a peer. */
export function silentExitRank(all: readonly Evidence[]): number | null {
  const consequences = all.filter(({ rule }) => rule.role === "consequence");
  const areVictims = consequences.every(
    ({ rule, finding }) => lostPeerRules.has(rule.id) && finding.rank !== null,
  );
  if (consequences.length === 0 || !areVictims) return null;
  return only(ranksOf(credibleRoots([], all).filter(({ finding }) => (finding.numbers?.exitCode ?? 0) > 0)));
}
