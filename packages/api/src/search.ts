import { type ClusterStore, memoize, type NodeIndex } from "@ringrift/cluster-state/internal";
import { findPastJobs } from "@ringrift/job-tracker/internal";
import { jobKey } from "@ringrift/jobs";
import { type IndexedJob, isRecent, JobPlacements, urgencyOf } from "@ringrift/jobs/internal";
import { endedJobState, groupInventory, hasValue, jobState } from "@ringrift/presentation/internal";
import type { JobOwner } from "@ringrift/protocol";
import {
  arrayIdOf,
  gpuIdentities,
  jobAliases,
  jobText,
  jobUser,
  type SearchHit,
  type SearchResults,
  singleJobId,
} from "@ringrift/protocol/internal";

/** `detail` is called only for a result, and returns null if that no longer exists. */
type Candidate = readonly [
  names: readonly (string | null)[],
  text: string,
  detail: () => string | null,
  page: string,
];

interface Hardware {
  readonly versions: readonly Candidate[];
  /** The serial numbers and UUIDs of each node, in lower case. */
  readonly serials: readonly (readonly [node: string, text: string])[];
}

const maxHits = 8;
/** The job index matches only whole names in their own case, so the latest attempts are searched as well. */
const limit = 200;
/** Shorter text, such as `gpu-12`, is part of many UUIDs. */
const minSerialLength = 8;

/** Finds jobs, users, versions and GPUs. The dashboard finds nodes, labels and faults in its live data. */
export function createSearch(
  store: ClusterStore,
): (query: string, signal: AbortSignal) => Promise<SearchResults> {
  const hardwareOf = memoize((_index: NodeIndex) => listHardware(store));
  return async (query, signal) => {
    const term = query.toLowerCase();
    const { isOpen } = store.jobs.snapshot();
    const filters = [...new Set([query, term])].flatMap((name) => [{ name }, { user: name, limit: 1 }]);
    const find = (filter: object) =>
      findPastJobs(store.jobs.history, { limit, signal, ...filter }, isOpen, store.wallSeconds());
    const past = await Promise.all([...filters, {}].map(find));
    const results = new Results(term);
    addRunningJobs(results, store, term);
    for (const { job } of past.flatMap(({ records }) => records))
      results.add(jobCandidates(job, () => endedJobState(job).text));
    const { versions, serials } = hardwareOf(store.index());
    results.add(versions);
    for (const [node, text] of term.length < minSerialLength ? [] : serials)
      if (text.includes(term)) results.add(gpuCandidates(store, node));
    const incomplete = past.some((each) => each.incomplete !== undefined);
    return { schema: "ringrift.live-search/1", hits: results.best(), truncated: results.isFull, incomplete };
  };
}

/** The first matches, and the first exact ones. */
class Results {
  readonly #term: string;
  readonly #hits = new Map<string, SearchHit>();

  constructor(term: string) {
    this.#term = term;
  }

  /** From then on, only exact matches count. */
  get isFull(): boolean {
    return this.#hits.size > maxHits;
  }

  add(candidates: readonly Candidate[]): void {
    for (const [names, text, detailOf, page] of candidates) {
      const isExact = names.some((name) => name?.toLowerCase() === this.#term);
      const isMatch =
        isExact || (!this.isFull && names.some((name) => name?.toLowerCase().includes(this.#term)));
      const isNeeded = isMatch && !this.#hits.has(page + text) && this.#hits.size <= 2 * maxHits;
      const detail = isNeeded ? detailOf() : null;
      if (detail !== null) this.#hits.set(page + text, { text, detail, link: `/#/${page}`, isExact });
    }
  }

  best(): SearchHit[] {
    return [...this.#hits.values()].sort((a, b) => Number(b.isExact) - Number(a.isExact)).slice(0, maxHits);
  }
}

/** In the order of the job list, for which only the nodes with faults have to be read. */
function addRunningJobs(results: Results, store: ClusterStore, term: string): void {
  const { jobs } = store.orchestrator;
  const matches = jobs.containing(term);
  const ids = new Set(matches.map(({ id }) => id));
  const listed = store.latestView.last?.view.nodes.map(({ id }) => id) ?? [];
  const faulty = [
    ...listed.filter((node) => jobs.idsOn(node).some((id) => ids.has(id))),
    ...matches.flatMap(({ endedOn }) => endedOn),
  ];
  const affected = new JobPlacements(store.nodes([...new Set(faulty)]), 0, 0, ids).jobs;
  const urgency = new Map(affected.toReversed().map((job) => [job.id, urgencyOf(job)]));
  const index = store.index();
  const ranked = matches
    .map((job) => ({
      job,
      urgency: urgency.get(job.id) ?? 0,
      position: index.positionOf(job.nodes[0] ?? ""),
    }))
    .sort((a, b) => b.urgency - a.urgency || b.job.gpus - a.job.gpus || a.position - b.position);
  for (const { job } of ranked)
    if (!results.isFull || job.names.includes(`\n${term}\n`))
      for (const owner of job.owners) results.add(runningCandidates(store, job, owner));
}

function runningCandidates(store: ClusterStore, { id, nodes }: IndexedJob, owner: JobOwner): Candidate[] {
  const isListed = (name: string): boolean => {
    const node = store.node(name);
    return node?.retired === null && (isRecent(node) || node.endedJobs.length > 0);
  };
  const stateOf = (): string | null => {
    const row = store.jobs
      .snapshot()
      .rowsOf([id])
      .find((each) => jobKey(each, "") === jobKey(owner, ""));
    return row === undefined ? null : jobState(row).text;
  };
  return jobCandidates(owner, stateOf, () => nodes.some(isListed));
}

/** An array precedes its tasks, because one of them shares its ID. */
function jobCandidates(
  job: JobOwner,
  stateOf: () => string | null,
  exists: () => boolean = () => true,
): Candidate[] {
  const [user, array, found] = [jobUser(job), arrayIdOf(job), [] as Candidate[]];
  const fixed = (detail: string) => (): string | null => (exists() ? detail : null);
  if (user) found.push([[user], `user ${user}`, fixed("Jobs"), `jobs?user=${encodeURIComponent(user)}`]);
  if (array) found.push([[array, `job ${array}`], `job array ${array}`, fixed(job.name), `jobs/${array}`]);
  const detail = (state = stateOf()): string | null =>
    state && [job.name, user, state].filter(Boolean).join(", ");
  if (job.id)
    found.push([jobAliases(job), jobText(job), detail, `jobs/${encodeURIComponent(singleJobId(job))}`]);
  return found;
}

function listHardware(store: ClusterStore): Hardware {
  const { hardware } = store.orchestrator;
  const nodes = store.nodes();
  const inventories = nodes
    .filter(({ role, retired }) => role === "agent" && retired === null)
    .map((node) => ({ id: node.id, inventory: hardware.inventoryOf(node) }));
  return {
    versions: groupInventory(inventories, "all")
      .filter(hasValue)
      .flatMap(({ attribute, values }) =>
        values.map((value): Candidate => {
          const [text, filter] = [`${attribute} ${value}`, `${attribute}=${value}`];
          return [
            [value, text, filter],
            text,
            () => "Nodes",
            `nodes?inventory=${encodeURIComponent(filter)}`,
          ];
        }),
      ),
    serials: nodes.map(({ id }) => {
      const texts = hardware.gpusOf(id)?.map(({ serial = "", uuid }) => `${serial} ${uuid}`) ?? [];
      return [id, texts.join("\n").toLowerCase()];
    }),
  };
}

function gpuCandidates({ orchestrator }: ClusterStore, node: string): Candidate[] {
  return gpuIdentities(orchestrator.hardware.gpusOf(node) ?? []).map(({ index, serial, uuid }) => [
    [serial, uuid],
    `${node} GPU ${index}`,
    () => `serial number ${serial ?? "unknown"}`,
    `nodes/${encodeURIComponent(node)}`,
  ]);
}
