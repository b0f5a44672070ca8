import { queryEach } from "../query-pacing.ts";
import type { SlurmCall } from "./commands.ts";
import { type JobList, suspendedJobs } from "./job-list.ts";
import { jobsByNode, type SlurmJob } from "./job-records.ts";
import { isBusy, type SlurmNode } from "./node.ts";
import { areJobsHidden } from "./privacy.ts";
import { readJobStates, readJobs, readMajorVersion } from "./queries.ts";
import { singleQueriesWithin } from "./rate-limit.ts";

const maxSingleQueries = 100;

/** Reads the jobs that can be on a node, without any cache. On an idle node, these are only the suspended ones. */
export async function readFreshJobs(call: SlurmCall, node: SlurmNode): Promise<JobList> {
  const states = await readJobStates(call);
  const suspended = states && suspendedJobs(states);
  const jobs = await readSome(call, states !== null && isBusy(node) ? [...states.keys()] : suspended);
  const visible = new Set(jobs.map(({ owner }) => owner.id));
  const mayHideSuspended = suspended?.some((id) => !visible.has(id)) ?? (await areJobsHidden(call));
  return { nodes: new Map([[node.name, node]]), byNode: jobsByNode(jobs), mayHideSuspended };
}

/** @param ids Null for all jobs. */
async function readSome(call: SlurmCall, ids: readonly string[] | null): Promise<readonly SlurmJob[]> {
  if (ids?.length === 0) return [];
  const version = await readMajorVersion(call);
  if (ids === null || ids.length > singleQueriesWithin(call.budget?.limit, maxSingleQueries))
    return await readJobs(call, version);
  return (await queryEach(ids, 4, (id) => readJobs(call, version, id))).flat();
}
