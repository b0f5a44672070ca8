// core: pure

import type { JobOwner } from "@ringrift/protocol";
import { isJobCalled, jobAliases } from "@ringrift/protocol/internal";
import { jobKey } from "./job-key.ts";
import type { RunningJobs } from "./running-jobs.ts";

/** Finds a job by its own name, that of one of its pods, or that of the Job of its only pod. */
export function findJob<Job extends JobOwner>(
  jobs: readonly Job[],
  running: RunningJobs,
  name: string,
): Job | undefined {
  const podsOf = (job: Job): readonly string[] =>
    running.get(jobKey(job, ""))?.run.ranks.flatMap(({ pod }) => pod ?? []) ?? [];
  const ofPods = jobs.filter(({ kind }) => kind === "kubernetes");
  return (
    jobs.find((job) => job.id === name || job.arrayId === name) ??
    jobs.find((job) => isJobCalled(job, name)) ??
    ofPods.find((job) => podsOf(job).some((pod) => isJobCalled(asPod(job, pod), name))) ??
    ofPods.find((job) => isJobCalled(asParent(job), name))
  );
}

/** The names by which {@link findJob} finds a Kubernetes job, besides its own. */
export function podAliases(job: JobOwner, pods: readonly string[]): readonly string[] {
  const others = job.kind === "kubernetes" ? [asParent(job), ...pods.map((pod) => asPod(job, pod))] : [];
  return others.flatMap(jobAliases);
}

function asPod(job: JobOwner, pod: string): JobOwner {
  return { ...job, id: "", name: `${job.id.split("/")[0]}/${pod}` };
}

/** Kubernetes appends an index, a role and five random characters to the name of a Job. */
function asParent(job: JobOwner): JobOwner {
  return { ...job, name: job.name.replace(/(?:-(?:master|worker))?(?:-\d+)?(?:-[a-z0-9]{5})?$/, "") };
}
