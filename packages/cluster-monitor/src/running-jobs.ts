// core: pure
import { type JobRun, type JudgedRun, judgeRun, type PlacedRank } from "@ringrift/pipeline";
import type { JobOwner, NodeHealth, NodeRun } from "@ringrift/protocol";

/** An agent looks every few seconds, and reports a run at least four times a minute. */
const heardSeconds = 45;

/** A job whose ranks are known, on all its nodes. */
export interface RunningJob {
  readonly owner: JobOwner;
  readonly command: string;
  readonly nodes: readonly string[];
  readonly run: JobRun;
  readonly judged: JudgedRun;
}

/** What the judgement needs to know of a node. */
export type RunNode = Pick<NodeHealth, "id" | "runs" | "gpus" | "role" | "retired">;

/** A job on one of its nodes. */
interface Part {
  readonly node: RunNode;
  readonly run: NodeRun;
}

/** Every job with ranks, by its key. */
export function runningJobs(nodes: Iterable<RunNode>, now: number): ReadonlyMap<string, RunningJob> {
  const parts = new Map<string, Part[]>();
  for (const node of nodes) {
    if (node.retired !== null) continue;
    for (const run of node.runs) {
      const key = jobKey(run, node.id);
      const known = parts.get(key);
      if (known === undefined) parts.set(key, [{ node, run }]);
      else known.push({ node, run });
    }
  }
  const running = [...parts].filter(([, own]) => own.some(({ run }) => !run.isOver));
  return new Map(running.map(([key, own]) => [key, joined(own, now)]));
}

/** The ranks that have ended on other nodes while these ran, and that nothing has replaced. */
function awaited(over: readonly Part[], running: readonly Part[]): readonly Part[] {
  if (over.length === 0) return [];
  const numbers = new Set(running.flatMap(({ run }) => run.ranks.map(({ rank }) => rank)));
  // Of a rank that has ended on one node after the other, the last end counts.
  const endOf = ({ run }: Part): number => Math.max(...run.ranks.map(({ processAt }) => processAt));
  return over
    .toSorted((a, b) => endOf(b) - endOf(a))
    .filter((part) =>
      running.some(({ run }) => run.world === part.run.world && (run.startedAt ?? Infinity) < endOf(part)),
    )
    .map(({ node, run }) => {
      const ranks = run.ranks.filter(({ rank }) => rank !== null && !numbers.has(rank));
      for (const { rank } of ranks) numbers.add(rank);
      return { node, run: { ...run, ranks } };
    });
}

/** Nobody knows whether the work of unknown owners on several nodes belongs together. */
export function jobKey({ kind, id, user }: JobOwner, node: string): string {
  return JSON.stringify(kind === "unknown" ? [kind, user, node] : [kind, id]);
}

function joined(all: readonly Part[], now: number): RunningJob {
  const [parts, over] = [all.filter(({ run }) => !run.isOver), all.filter(({ run }) => run.isOver)];
  const runs = parts.map(({ run }) => run);
  const [first] = runs as [NodeRun];
  const { kind, id, user } = first;
  const worlds = runs.flatMap(({ world }) => world ?? []);
  const starts = runs.flatMap(({ startedAt }) => startedAt ?? []);
  const world = worlds.length === 0 ? null : Math.max(...worlds);
  const run: JobRun = {
    world,
    startedAt: starts.length === 0 ? null : Math.min(...starts),
    ranks: [...parts, ...awaited(over, parts)].flatMap(placed(now)).sort(byRank),
    // Processes of one user, or of a container, may have nothing to do with one another.
    isOneRun: world === null ? kind === "slurm" : world > 1,
    kind,
    meeting: runs.find(({ meeting }) => meeting !== undefined)?.meeting,
  };
  return {
    owner: { kind, id, name: runs.find(({ name }) => name !== "")?.name ?? "", user },
    command: runs.find(({ command }) => command !== "")?.command ?? "",
    nodes: parts.map(({ node }) => node.id),
    run,
    judged: judgeRun(run, now),
  };
}

const placed =
  (now: number) =>
  ({ node, run }: Part): PlacedRank[] => {
    const isHeard = run.isOver === true || now - run.seenAt <= heardSeconds;
    const indexOf = (busId: string | null): number | null => {
      const gpu = node.gpus?.find((each) => each.busId === busId);
      return gpu?.index ?? gpu?.formerIndex ?? null;
    };
    return run.ranks.map((rank) => ({ ...rank, node: node.id, gpuIndex: indexOf(rank.gpu), isHeard }));
  };

function byRank(a: PlacedRank, b: PlacedRank): number {
  const last = Number.MAX_SAFE_INTEGER;
  // The order of letters is costly, and few ranks have the same number.
  return (a.rank ?? last) - (b.rank ?? last) || a.node.localeCompare(b.node, "en") || a.pid - b.pid;
}
