import type { ClusterState } from "@ringrift/cluster-state/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { currentDecisions } from "@ringrift/job-tracker/internal";
import type { RunningJob } from "@ringrift/jobs";
import {
  errorText,
  type JobRequeueAnswer,
  jobRequeueAnswerSchema,
  type RequeueCoverage,
} from "@ringrift/protocol/internal";
import {
  clusterObstacle,
  describeCoverage,
  type RequeueFacts,
  type RequeueLinks,
} from "@ringrift/recovery/internal";
import { runningAttempt } from "./candidates.ts";

/** Open job pages cost Slurm at most this many queries per period. */
const queryLimit = { jobs: 30, seconds: 15 } as const;

function unknown(why: string): RequeueCoverage {
  return { state: "unknown", text: `Unknown. ${why}`, advice: [] };
}

export function addRequeueRoute(
  app: EndpointsApp,
  cluster: Pick<ClusterState, "jobTracker" | "recovery" | "operatorDecisions">,
  links: Pick<RequeueLinks, "readJob" | "nowSeconds" | "wallSeconds">,
): void {
  const { requeues: records } = cluster.jobTracker;
  const reads = new Map<string, { readonly at: number; readonly facts: Promise<RequeueFacts | null> }>();

  async function coverageOf(job: RunningJob): Promise<RequeueCoverage> {
    const policy = cluster.recovery().requeue;
    if (policy === undefined) return unknown("The leader has not reported its policy.");
    if (policy.mode === "off") return { state: "off", text: "Not enabled on this cluster.", advice: [] };
    const now = links.nowSeconds();
    const attempt = runningAttempt(job, links.wallSeconds() - now);
    const { id } = job.owner;
    // The read may be from before a requeue.
    if ((reads.get(id)?.at ?? now) < Math.min(now - 2, job.run.startedAt ?? 0)) reads.delete(id);
    for (const [key, { at }] of reads) if (now - at >= queryLimit.seconds) reads.delete(key);
    if (!reads.has(id) && reads.size >= queryLimit.jobs) return unknown("Too many jobs are being queried.");
    if (!reads.has(id)) reads.set(id, { at: now, facts: links.readJob(attempt) });
    const facts = await reads.get(id)?.facts;
    if (facts?.queued.state !== "running") return unknown("Slurm does not list the job as running.");
    const isInstrumented = job.run.ranks.some(({ progress, isStarting }) => progress !== null || isStarting);
    const obstacle = clusterObstacle(policy, cluster.operatorDecisions().pause !== undefined, [], 0);
    return describeCoverage({ ...attempt, isInstrumented }, facts, { ...policy, obstacle });
  }

  routeAdder(app, "cluster")("GET /v1/jobs/:id/requeue", {
    does: "Returns whether a Slurm job is restarted automatically, and the decisions about its interruptions.",
    role: "viewer",
    parameters: { id: "Numeric Slurm job ID, as in the `id` of `/v1/jobs`." },
    answers: { 200: jobRequeueAnswerSchema },
    handle: async ({ id }): Promise<JobRequeueAnswer> => {
      const incomplete = await records.update().then(() => records.incomplete(), errorText);
      const facts = cluster.jobTracker.snapshot().factsOf({ kind: "slurm", id, name: "", user: null }, []);
      const job = facts.running;
      return {
        schema: "ringrift.job-requeue/1",
        coverage: job ? await coverageOf(job).catch((error: unknown) => unknown(errorText(error))) : null,
        records: currentDecisions(facts),
        incomplete,
        timestamp: links.wallSeconds(),
      };
    },
  });
}
