// core: pure
import type { JobOwner, NodeFacts } from "@ringrift/protocol";
import { arrayIdOf, jobAliases, jobOwnerOf, jobUser, naturalOrder } from "@ringrift/protocol/internal";
import { podAliases } from "./find-job.ts";
import { jobKey } from "./job-key.ts";

type ReportedJobs = Pick<NodeFacts, "jobs" | "runs" | "endedRuns" | "endedJobs">;

/** The fields of a job's report that change only when it starts, ends or is resized. */
interface Placement extends JobOwner {
  readonly gpus: number;
  readonly pods: readonly string[];
  readonly hasEnded: boolean;
}

/** All that the nodes report under one job ID. It can include jobs that are no longer listed. */
export interface IndexedJob {
  readonly id: string;
  /** In natural order. */
  readonly nodes: readonly string[];
  readonly owners: readonly JobOwner[];
  readonly gpus: number;
  /** The nodes on which it ended with a fault. */
  readonly endedOn: readonly string[];
  /** Every name and user by which it can be found, in lower case, each between two line feeds. */
  readonly names: string;
}

interface Entry {
  readonly byNode: Map<string, readonly Placement[]>;
  /** Null after a change. */
  job: IndexedJob | null;
}

/** Finds the nodes of a job by its ID or name, without reading the other nodes. */
export class JobLocations {
  readonly #entries = new Map<string, Entry>();
  readonly #nodes = new Map<string, { readonly fingerprint: string; readonly ids: readonly string[] }>();

  /** Replaces a node's jobs. Null removes the node. */
  update(node: string, reported: ReportedJobs | null): void {
    const placements = reported === null ? [] : placementsOf(reported);
    const fingerprint = placements.map((each) => Object.values(each).join()).join();
    const before = this.#nodes.get(node);
    if (fingerprint === (before?.fingerprint ?? "")) return;
    const byId = Map.groupBy(placements, ({ id }) => id);
    for (const id of new Set([...byId.keys(), ...(before?.ids ?? [])])) {
      const { byNode } = this.#entries.get(id) ?? { byNode: new Map() };
      const own = byId.get(id);
      if (own !== undefined) byNode.set(node, own);
      else byNode.delete(node);
      if (byNode.size > 0) this.#entries.set(id, { byNode, job: null });
      else this.#entries.delete(id);
    }
    if (byId.size > 0) this.#nodes.set(node, { fingerprint, ids: [...byId.keys()] });
    else this.#nodes.delete(node);
  }

  get(id: string): IndexedJob | undefined {
    const entry = this.#entries.get(id);
    return entry && indexedJob(id, entry);
  }

  /** The IDs of a node's jobs. */
  idsOn(node: string): readonly string[] {
    return this.#nodes.get(node)?.ids ?? [];
  }

  /** The jobs that have a name or user that contains the text, ignoring case. */
  containing(text: string): IndexedJob[] {
    const [term, found] = [text.toLowerCase(), [] as IndexedJob[]];
    for (const [id, entry] of this.#entries) {
      const job = indexedJob(id, entry);
      if (job.names.includes(term)) found.push(job);
    }
    return found;
  }

  /** The jobs that have exactly this name or user, ignoring case. */
  named(name: string): IndexedJob[] {
    return this.containing(`\n${name}\n`);
  }
}

function placementsOf({ jobs, runs, endedRuns = [], endedJobs }: ReportedJobs): Placement[] {
  const placement = (job: JobOwner, gpus: number, pods: readonly string[], hasEnded = false): Placement =>
    Object.assign(jobOwnerOf(job), { gpus, pods, hasEnded });
  return [
    ...(jobs ?? []).map((job) => placement(job, new Set(job.processes.map(({ gpu }) => gpu)).size, [])),
    ...[...runs, ...endedRuns].map((run) =>
      placement(run, 0, run.kind === "kubernetes" ? run.ranks.flatMap(({ pod }) => pod ?? []) : []),
    ),
    ...endedJobs.map((job) => placement(job, 0, [], true)),
  ];
}

function indexedJob(id: string, entry: Entry): IndexedJob {
  if (entry.job !== null) return entry.job;
  const nodes = [...entry.byNode.keys()].sort(naturalOrder);
  const all = nodes.flatMap((node) => entry.byNode.get(node) ?? []);
  const names = all.flatMap((job) => {
    const array = arrayIdOf(job);
    const own = [...jobAliases(job), ...podAliases(job, job.pods), job.arrayId, jobUser(job)];
    return array ? [...own, array, `job ${array}`] : own;
  });
  const byJob = Map.groupBy(all, (job) => jobKey(job, ""));
  entry.job = {
    id,
    nodes,
    owners: [...byJob.values()].flatMap((own) => own.find(({ name }) => name !== "") ?? own[0] ?? []),
    gpus: all.reduce((sum, { gpus }) => sum + gpus, 0),
    endedOn: nodes.filter((node) => entry.byNode.get(node)?.some(({ hasEnded }) => hasEnded)),
    names: `\n${[...new Set(names)].join("\n").toLowerCase()}\n`,
  };
  return entry.job;
}
