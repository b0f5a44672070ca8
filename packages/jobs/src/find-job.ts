// core: pure

import type { JobRow } from "@ringrift/protocol";
import { isJobCalled } from "@ringrift/protocol/internal";
import { jobKey } from "./job-key.ts";
import type { RunningJob } from "./running-jobs.ts";

/** The job that people mean by a name: its own, that of one of its pods, or that of the Job of its only pod. */
export function findJob(
  jobs: readonly JobRow[],
  running: ReadonlyMap<string, RunningJob>,
  name: string,
): JobRow | undefined {
  const hasPod = (job: JobRow): boolean =>
    (running.get(jobKey(job, ""))?.run.ranks ?? []).some(
      ({ pod }) => pod !== undefined && isJobCalled({ ...job, id: "", name: podName(job, pod) }, name),
    );
  // Kubernetes appends an index, a role and five random characters to the name of a Job.
  const madeIt = (job: JobRow): boolean =>
    isJobCalled(
      { ...job, name: job.name.replace(/(?:-(?:master|worker))?(?:-\d+)?(?:-[a-z0-9]{5})?$/, "") },
      name,
    );
  const ofPods = jobs.filter(({ kind }) => kind === "kubernetes");
  return (
    jobs.find((job) => job.id === name || job.arrayId === name) ??
    jobs.find((job) => isJobCalled(job, name)) ??
    ofPods.find(hasPod) ??
    ofPods.find(madeIt)
  );
}

function podName({ id }: JobRow, pod: string): string {
  return `${id.split("/")[0]}/${pod}`;
}
