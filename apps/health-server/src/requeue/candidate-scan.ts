import { type RunningJob, runningJobs } from "@ringrift/jobs";
import { isObservedHang } from "@ringrift/jobs/internal";
import type { Overview } from "@ringrift/overview";
import type { StoredJob } from "@ringrift/overview/internal";
import type { Clock } from "@ringrift/program";
import type { NodeRun } from "@ringrift/protocol";
import type { Candidate } from "@ringrift/recovery/internal";
import {
  type ClusterFacts,
  failureCandidate,
  hangCandidate,
  incidentNodes,
  startCandidate,
} from "./candidates.ts";

const scanSeconds = { failures: 3, starts: 30 } as const;
/** A batch script and an epilog can run for this long after the ranks have failed. */
const failureAgeSeconds = 600;
const maxAttempts = 5000;
/** By the lower age, the agents have queried Slurm and found the job's output. */
const startAgeSeconds = { least: 60, most: 1800 } as const;

/** The running Slurm jobs that have a matching run. Judging every job is expensive in a large cluster. */
export function findSlurmJobs(
  { orchestrator }: Overview,
  matches: (run: NodeRun) => boolean,
  now: number,
): readonly RunningJob[] {
  const nodes = orchestrator.getNodes();
  const ids = new Set(
    nodes.flatMap(({ runs }) => runs.flatMap((run) => (run.kind === "slurm" && matches(run) ? run.id : []))),
  );
  const isOwn = ({ kind, id }: Pick<NodeRun, "kind" | "id">): boolean => kind === "slurm" && ids.has(id);
  const own = nodes.filter(({ runs, endedRuns }) => runs.some(isOwn) || endedRuns?.some(isOwn));
  return [...runningJobs(own, now).values()].filter(({ owner }) => isOwn(owner));
}

/** Finds the leader's candidates for a restart. */
export class CandidateScan {
  readonly #overview: Overview;
  readonly #clock: Pick<Clock, "nowSeconds" | "wallSeconds">;
  readonly #dueAt = { failures: Number.NEGATIVE_INFINITY, starts: Number.NEGATIVE_INFINITY };
  #failures: readonly StoredJob[] = [];
  #starts: readonly Candidate[] = [];

  constructor(overview: Overview, clock: Pick<Clock, "nowSeconds" | "wallSeconds">) {
    this.#overview = overview;
    this.#clock = clock;
  }

  async update(): Promise<void> {
    const [now, wallSeconds] = [this.#clock.nowSeconds(), this.#clock.wallSeconds()];
    if (now >= this.#dueAt.starts) {
      this.#dueAt.starts = now + scanSeconds.starts;
      const isNew = ({ startedAt }: NodeRun): boolean =>
        startedAt !== null &&
        now - startedAt >= startAgeSeconds.least &&
        now - startedAt <= startAgeSeconds.most;
      this.#starts = findSlurmJobs(this.#overview, isNew, now).map((job) =>
        startCandidate(job, wallSeconds - now),
      );
    }
    if (now < this.#dueAt.failures) return;
    this.#dueAt.failures = now + scanSeconds.failures;
    const since = wallSeconds - failureAgeSeconds;
    const failed = await this.#overview.endedAttempts({ since, failed: true }, maxAttempts);
    const all = failed.some(({ interruption }) => interruption)
      ? await this.#overview.endedAttempts({ since }, maxAttempts)
      : [];
    const latest = new Map(
      all.toReversed().map((attempt) => [`${attempt.job.kind} ${attempt.job.id}`, attempt]),
    );
    this.#failures = [...latest.values()].filter(({ interruption }) => interruption);
  }

  candidates(): readonly Candidate[] {
    const overview = this.#overview;
    const hung = overview.hungJobs().filter((job) => job.owner.kind === "slurm" && isObservedHang(job));
    if (hung.length + this.#failures.length === 0) return this.#starts;
    const now = this.#clock.nowSeconds();
    const nodes = new Map(overview.orchestrator.getNodes().map((node) => [node.id, node]));
    const cluster: ClusterFacts = {
      faultsOf: (node) => nodes.get(node)?.faults ?? [],
      inIncident: incidentNodes(overview.alerts() ?? []),
      now,
      aheadSeconds: this.#clock.wallSeconds() - now,
    };
    // If the script has launched its ranks again, their outcome decides.
    const isRelaunched = ({ job, lastSeenAt }: StoredJob): boolean =>
      job.nodes.some((node) =>
        nodes
          .get(node)
          ?.runs.some(
            ({ id, startedAt }) => id === job.id && (startedAt ?? 0) + cluster.aheadSeconds > lastSeenAt,
          ),
      );
    const all = [
      ...this.#starts,
      ...this.#failures.flatMap((attempt) =>
        isRelaunched(attempt) ? [] : (failureCandidate(attempt, cluster) ?? []),
      ),
      ...hung.map((job) => hangCandidate(job, cluster)),
    ];
    return [...new Map(all.map((candidate) => [candidate.job.id, candidate])).values()];
  }
}
