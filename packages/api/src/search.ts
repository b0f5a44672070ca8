import { findPastJobs } from "@ringrift/job-tracker/internal";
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
import type { Overview } from "./responses.ts";

type Candidate = readonly [names: readonly (string | null)[], text: string, detail: string, page: string];

const maxHits = 8;
/** The job index matches only whole names in their own case, so the latest attempts are searched as well. */
const limit = 200;
/** Shorter text, such as `gpu-12`, is part of many UUIDs. */
const minSerialLength = 8;

/** Finds jobs, users, versions and GPUs. The dashboard finds nodes, labels and faults in its live data. */
export async function search(overview: Overview, query: string, signal: AbortSignal): Promise<SearchResults> {
  const term = query.toLowerCase();
  const { jobTracker, wallSeconds } = overview;
  const { isOpen } = jobTracker.snapshot();
  const filters = [...new Set([query, term])].flatMap((name) => [{ name }, { user: name, limit: 1 }]);
  const find = (filter: object) =>
    findPastJobs(jobTracker.history, { limit, signal, ...filter }, isOpen, wallSeconds());
  const past = await Promise.all([...filters, {}].map(find));
  const candidates = [
    ...overview.jobs().jobs.flatMap((job) => jobCandidates(job, jobState(job).text)),
    ...past.flatMap(({ records }) =>
      records.flatMap(({ job }) => jobCandidates(job, endedJobState(job).text)),
    ),
    ...nodeCandidates(overview, term),
  ];
  const found = new Map<string, SearchHit>();
  for (const [names, text, detail, page] of candidates) {
    const isExact = names.some((name) => name?.toLowerCase() === term);
    if (!found.has(page + text) && names.some((name) => name?.toLowerCase().includes(term)))
      found.set(page + text, { text, detail, link: `/#/${page}`, isExact });
  }
  const hits = [...found.values()].sort((a, b) => Number(b.isExact) - Number(a.isExact)).slice(0, maxHits);
  const incomplete = past.some((each) => each.incomplete !== undefined);
  return { schema: "ringrift.live-search/1", hits, truncated: found.size > maxHits, incomplete };
}

/** An array precedes its tasks, because one of them shares its ID. */
function jobCandidates(job: JobOwner, state: string): Candidate[] {
  const [user, array, found] = [jobUser(job), arrayIdOf(job), [] as Candidate[]];
  if (user) found.push([[user], `user ${user}`, "Jobs", `jobs?user=${encodeURIComponent(user)}`]);
  if (array) found.push([[array, `job ${array}`], `job array ${array}`, job.name, `jobs/${array}`]);
  const detail = [job.name, user, state].filter(Boolean).join(", ");
  if (job.id)
    found.push([jobAliases(job), jobText(job), detail, `jobs/${encodeURIComponent(singleJobId(job))}`]);
  return found;
}

function* nodeCandidates(overview: Overview, term: string): Iterable<Candidate> {
  const nodes = overview.nodes();
  for (const { attribute, values } of groupInventory(nodes, "all").filter(hasValue))
    for (const value of values) {
      const [text, filter] = [`${attribute} ${value}`, `${attribute}=${value}`];
      yield [[value, text, filter], text, "Nodes", `nodes?inventory=${encodeURIComponent(filter)}`];
    }
  for (const { id } of term.length < minSerialLength ? [] : nodes) {
    const gpus = overview.orchestrator.hardware.gpusOf(id) ?? [];
    if (!gpus.some(({ serial, uuid }) => `${serial ?? ""} ${uuid}`.toLowerCase().includes(term))) continue;
    for (const { index, serial, uuid } of gpuIdentities(gpus))
      yield [
        [serial, uuid],
        `${id} GPU ${index}`,
        `serial number ${serial ?? "unknown"}`,
        `nodes/${encodeURIComponent(id)}`,
      ];
  }
}
