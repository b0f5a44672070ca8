import { isPresent } from "@ringrift/files/internal";
import { createRunWatch, type RunWatch, type RunWatchOptions } from "@ringrift/job-watch";
import { joinRuns } from "@ringrift/jobs/internal";
import type { EventDataByName, EventOccurrence, NodeJob, NodeRun } from "@ringrift/protocol";
import { type JobErrorDetail, type JobOutcome, maskEvent, maskReport } from "@ringrift/protocol/internal";
import type { HostReport } from "./host-report.ts";

export interface HostRunsOptions extends RunWatchOptions {
  readonly nodeId: string;
  readonly jobErrors?: JobErrorDetail;
  readonly report: Pick<
    HostReport,
    "gpus" | "jobs" | "faults" | "checks" | "processErrors" | "set" | "setRuns"
  >;
  /** What trainers say of their runs over HTTP. */
  readonly reported: () => readonly NodeRun[];
  /** Adds the state of each rank's stack, and of NCCL's RAS service. */
  readonly withStacks: (runs: readonly NodeRun[]) => readonly NodeRun[];
  readonly wallSeconds: () => number;
  readonly onEvent: (event: EventOccurrence) => void;
  readonly onChange: () => void;
  readonly onError: (error: unknown) => void;
}

/** The training runs of a host. */
export interface HostRuns extends Pick<RunWatch, "remembered" | "rememberedEnds" | "hasStartingJob"> {
  /** Takes how the ranks are now into the report. One look runs at a time: a slow one delays the next. */
  look(): Promise<void>;
  /** Notices jobs that are starting; to be called about once a second. */
  findLaunches(): void;
}

export function createHostRuns(options: HostRunsOptions): HostRuns {
  const { nodeId, report, reported, nowSeconds, wallSeconds, onEvent, onChange, onError } = options;
  const watch = createRunWatch(options);
  const never = new AbortController().signal;
  let isFinding = false;
  let looking: Promise<void> | null = null;

  async function lookOnce(): Promise<void> {
    const facts = {
      gpus: report.gpus(),
      jobs: report.jobs(),
      faults: report.faults(),
      checks: report.checks(),
      ...report.processErrors(),
    };
    const { runs, endedRuns, endedJobs, outcomes, ended } = maskReport(
      await watch.look(facts, never),
      options.jobErrors,
    );
    report.setRuns(options.withStacks(joinRuns(runs, reported())), nowSeconds());
    report.set({ endedRuns, endedJobs });
    // nvidia-smi is asked rarely, and the job must not be listed as running beside its record.
    const isOver = ({ kind, id, processes }: NodeJob): boolean =>
      outcomes.some(({ job }) => job.kind === kind && job.id === id) &&
      !runs.some((run) => run.kind === kind && run.id === id) &&
      processes.every(({ pid }) => !isPresent(`${options.hostRoot}/proc/${pid}`));
    if (report.jobs().some(isOver)) report.set({ jobs: report.jobs().filter((job) => !isOver(job)) });
    const ahead = wallSeconds() - nowSeconds();
    const events: readonly EventOccurrence[] = [
      ...outcomes.map(
        (outcome) =>
          ({ name: "JOB_OUTCOME", data: { nodeId, ...outcomeInWallTime(outcome, ahead) } }) as const,
      ),
      ...ended.map((end) => ({ name: "JOB_ENDED", data: { nodeId, ...inWallTime(end, ahead) } }) as const),
    ];
    for (const event of events) onEvent(maskEvent(event, options.jobErrors));
    onChange();
  }

  return {
    findLaunches: () => {
      if (isFinding) return;
      isFinding = true;
      void watch
        .findLaunches(never)
        .catch(onError)
        .finally(() => {
          isFinding = false;
        });
    },
    hasStartingJob: watch.hasStartingJob,
    remembered: watch.remembered,
    rememberedEnds: watch.rememberedEnds,
    look: () => {
      looking ??= lookOnce()
        .catch(onError)
        .finally(() => {
          looking = null;
        });
      return looking;
    },
  };
}

type RunEnd = Omit<EventDataByName["JOB_ENDED"], "nodeId">;

function inWallTime(end: RunEnd, ahead: number): RunEnd {
  const { startedAt, first, checkpoint } = end;
  return {
    ...end,
    startedAt: startedAt === null ? null : startedAt + ahead,
    first: first && { ...first, at: first.at + ahead },
    checkpoint: checkpoint && { ...checkpoint, at: checkpoint.at + ahead },
  };
}

function outcomeInWallTime(outcome: Omit<JobOutcome, "nodeId">, ahead: number): Omit<JobOutcome, "nodeId"> {
  return {
    ...outcome,
    ...inWallTime(outcome, ahead),
    firstExitAt: outcome.firstExitAt + ahead,
    endedAt: outcome.endedAt + ahead,
    lastSeenAt: outcome.lastSeenAt + ahead,
    faults: outcome.faults.map((fault) => ({ ...fault, at: fault.at + ahead })),
    ...(outcome.standingFaults && {
      standingFaults: outcome.standingFaults.map((fault) => ({ ...fault, at: fault.at + ahead })),
    }),
  };
}
