// core: pure
import { stalledRankText } from "@ringrift/presentation/internal";
import type { RasFinding } from "@ringrift/protocol/internal";
import { heldBy, type StandingOut } from "./held-up-by.ts";
import { type JobRun, type PlacedRas, stepsToStart } from "./placed-rank.ts";

const maxQueriedNodes = 3;

const texts: Readonly<Record<RasFinding["state"], string>> = {
  querying: "a query is in progress",
  no_service: "no rank listens on the host's loopback interface, as in a pod without host networking",
  old_version: "no report was requested, because NCCL before 2.29 can crash",
  failed: "the job returned no valid report",
  advancing: "collective counts are advancing, so the job is communicating",
  unresponsive: "is unresponsive",
  error: "has an asynchronous error",
  behind: "has not entered the collective",
  mismatch: "the ranks called different collectives, which suggests a bug in the job",
  partial: "counts cannot be compared, because a communicator is incomplete",
  equal: "all ranks launched the same collectives",
};

export function isRasFailure(finding: RasFinding | undefined): boolean {
  return finding?.state === "no_service" || finding?.state === "old_version" || finding?.state === "failed";
}

/** A query can crash a job that is creating its communicators. A GPU is `weak` only after minutes of work. */
export function hasStartedTraining({ ranks, logs = [] }: JobRun): boolean {
  const steps = ranks.flatMap(({ progress, isStarting }) => (isStarting ? 0 : (progress?.steps ?? [])));
  if (steps.length > 0) return steps.every((count) => count >= stepsToStart);
  return ranks.some(({ load }) => load?.kind === "weak") || logs.some(({ advanced }) => advanced > 0);
}

/** The nodes that can query the job, in the order in which they are tried. Those that have done so come first. */
export function rasNodes({ ras = [], ranks }: JobRun): readonly PlacedRas[] {
  const usable = ranks.filter(({ pid, process, isHeard }) => pid > 0 && isHeard && process !== "ended");
  const nodes = new Set(usable.map(({ node }) => node));
  return ras
    .filter(({ node }) => nodes.has(node))
    .sort((a, b) => Number(!a.finding) - Number(!b.finding) || a.node.localeCompare(b.node, "en"))
    .slice(0, maxQueriedNodes);
}

/** The nodes that the leader asks during a hang. Its requests also keep their findings and their backoff. */
export function askedRasNodes(run: JobRun): readonly PlacedRas[] {
  const nodes = hasStartedTraining(run) ? rasNodes(run) : [];
  const hasConsent = run.ranks.every(({ allowsRas, process }) => allowsRas || process === "ended");
  const next = nodes.find(({ finding }) => !isRasFailure(finding));
  return nodes.filter((part) => part.finding !== undefined || (hasConsent && run.isOneRun && part === next));
}

/** The finding that represents a hung job. A query that is due counts as in progress. */
export function rasFinding(run: JobRun): RasFinding | undefined {
  const all = askedRasNodes(run).map(({ finding = { state: "querying" } }): RasFinding => finding);
  return all.find((finding) => !isRasFailure(finding)) ?? all[0];
}

/** What a finding shows. It contains no text from the report. */
export function describeRas({ ranks, ras = [] }: JobRun, { state, suspect }: RasFinding): StandingOut {
  if (suspect === undefined) return { heldUpBy: null, evidence: [`NCCL RAS: ${texts[state]}`] };
  const { host, pid, more } = suspect;
  const matches = ranks.filter((rank) => {
    if ((rank.innerPid ?? rank.pid) !== pid) return false;
    // A node on which all ranks have exited no longer reports its addresses.
    return ras.find(({ node }) => node === rank.node)?.addresses.includes(host) ?? rank.process === "ended";
  });
  // Nodes can have equal PIDs, and also equal addresses.
  const held = heldBy(matches.length === 1 ? matches : [], () => texts[state]);
  const who = held === null ? `an unidentified process ${texts[state]}` : stalledRankText(held);
  // An error can be a peer's fault. Receives are not counted, so of several ranks that are behind, some may be waiting.
  const isCause = state === "unresponsive" || (state === "behind" && more === 0);
  return {
    heldUpBy: isCause && held !== null ? { ...held, why: `${held.why} (NCCL RAS)`, more } : null,
    evidence: [`NCCL RAS: ${who}${more > 0 ? ` (and ${more} more)` : ""}`],
  };
}
