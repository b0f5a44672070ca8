import type { ClusterStore } from "@ringrift/cluster-state/internal";
import { findJobArray, findPastJobs, type PastJobQuery, withCauses } from "@ringrift/job-tracker/internal";
import { jobKey } from "@ringrift/jobs";
import type { JobDetail, JobList, JobRow, ListedEvent, PastJobList } from "@ringrift/protocol";
import { jobUser } from "@ringrift/protocol/internal";
import { composeJobDetail } from "./job-detail.ts";
import { withPlannedAdvice } from "./past-job-advice.ts";

export interface JobResponses {
  /** @internal */
  jobs(user?: string): Omit<JobList, "jobs"> & { readonly jobs: IteratorObject<JobRow> };
  /** Finds a job by its ID, name or alias. */
  job(name: string): JobDetail | null;
  /** The attempts that ended in the last 30 days. */
  pastJobs(query?: PastJobQuery): Promise<PastJobList>;
  /** For RingRift's routes only. Adds the `cause` of each failed job. */
  withCauses(events: readonly ListedEvent[]): Promise<readonly ListedEvent[]>;
}

export function createJobResponses(store: ClusterStore): JobResponses {
  const { jobs: tracker, orchestrator, nowSeconds, wallSeconds } = store;
  const idsNamed = (name: string): string[] => orchestrator.jobs.named(name).map(({ id }) => id);
  return {
    jobs: (user) => {
      const ids = user === undefined ? undefined : new Set(idsNamed(user));
      const { jobs, unknownNodes } = tracker.snapshot().list(store.nodes(), ids);
      const own = user === undefined ? jobs : jobs.filter((job) => jobUser(job) === user);
      return { schema: "ringrift.jobs/1", jobs: own, unknownNodes, timestamp: wallSeconds(), user };
    },
    job: (name) => {
      const found = tracker.snapshot().find(name, idsNamed(name));
      if (found === null) return null;
      const { row, job, nodes } = found;
      const key = jobKey(row, row.nodes[0]?.node ?? "");
      return composeJobDetail({
        row,
        job,
        nodes,
        alerts: store.listedAlerts(),
        loaderShares: tracker.speeds.loaderShares(key, job?.run.ranks ?? []),
        points: tracker.curves.points(key),
        checkpoints: tracker.curves.checkpoints(key),
        nowSeconds: nowSeconds(),
        wallSeconds: wallSeconds(),
      });
    },
    pastJobs: async (query = {}) => {
      const timestamp = wallSeconds();
      const snapshot = tracker.snapshot();
      const { records, ...found } = await findPastJobs(tracker.history, query, snapshot.isOpen, timestamp);
      const running = (): readonly JobRow[] => {
        const tasks = orchestrator.jobs
          .named(query.name ?? "")
          .filter(({ owners }) => owners.some(({ arrayId }) => arrayId));
        return [...snapshot.rowsOf(tasks.map(({ id }) => id))];
      };
      const array = await findJobArray(tracker.history, query, running, timestamp);
      const jobs = await withPlannedAdvice(store, records, query);
      return { schema: "ringrift.past-jobs/1", jobs, ...found, ...(array && { array }), timestamp };
    },
    withCauses: (events) => withCauses(tracker.history, events),
  };
}
