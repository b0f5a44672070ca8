// core: pure
import {
  byUrgency,
  type EndedJob,
  isDrill,
  maxEndedJobs,
  type NodeJob,
  type OpenFault,
  type RememberedJob,
} from "@ringrift/protocol";

/** A fault and the end of a job belong together when they are at most this far apart. */
const togetherSeconds = 60;
/** After a day, people ask the job scheduler. */
const keptSeconds = 86_400;

/** A job that ended lately, and within which time. Times are seconds since 1970. */
interface RecentEnd {
  readonly job: RememberedJob;
  readonly lastSeenAt: number;
  readonly goneAt: number;
}

/** Finds out which jobs ended when a fault of this node began. Pure: every call brings the time. */
export class EndedJobs {
  #running: readonly RememberedJob[];
  /** Null until this start of the agent has seen the jobs. */
  #seenAt: number | null = null;
  #recent: readonly RecentEnd[] = [];
  #found: readonly EndedJob[];

  /** Takes over what an earlier start of the agent knew: the host may have crashed with its jobs. */
  constructor(running: readonly RememberedJob[] = [], found: readonly EndedJob[] = []) {
    this.#running = running;
    this.#found = found;
  }

  get running(): readonly RememberedJob[] {
    return this.#running;
  }

  /** Takes over the jobs that run now; null where that is not known. */
  observe(jobs: readonly NodeJob[] | null, now: number): void {
    if (jobs === null) return;
    const gone = this.#running.filter((job) => !jobs.some((other) => isSame(job, other)));
    const ended = gone.map((job) => ({ job, lastSeenAt: this.#seenAt ?? now, goneAt: now }));
    this.#recent = [...this.#recent, ...ended].slice(-maxEndedJobs);
    this.#running = jobs.filter(({ kind }) => kind !== "unknown").map(remembered);
    this.#seenAt = now;
  }

  /** The jobs that ended when one of the node's faults began, oldest first. */
  match(faults: readonly OpenFault[], now: number): readonly EndedJob[] {
    const isOver = ({ goneAt }: RecentEnd): boolean => now - goneAt > togetherSeconds;
    const causes = this.#recent.length === 0 ? [] : faults.filter(canEndJobs).sort(byUrgency);
    const found = this.#recent.flatMap(({ job, lastSeenAt, goneAt }): EndedJob[] => {
      const cause = causes.find(({ ageSeconds }) => {
        const beganAt = now - ageSeconds;
        return beganAt >= lastSeenAt - togetherSeconds && beganAt <= goneAt + togetherSeconds;
      });
      return cause === undefined ? [] : [endedJob(job, goneAt, cause)];
    });
    const isFound = ({ job }: RecentEnd): boolean => found.some((other) => isSame(job, other));
    this.#recent = this.#recent.filter((end) => !isOver(end) && !isFound(end));
    const kept = this.#found.filter(({ endedAt }) => now - endedAt <= keptSeconds);
    this.#found = [...kept, ...found].slice(-maxEndedJobs);
    return this.#found;
  }
}

/** The failure of a stage is what follows when its job ends, not what ends it. */
function canEndJobs({ kind, severity, subject }: OpenFault): boolean {
  if (kind === "out_of_memory" || kind === "nvlink_down") return true;
  return severity === "critical" && !subject.startsWith("stage:") && !isDrill({ kind });
}

function remembered({ kind, id, name, user, startedAt, processes }: NodeJob): RememberedJob {
  return { kind, id, name, user, startedAt, gpus: new Set(processes.map(({ gpu }) => gpu)).size };
}

function endedJob(job: RememberedJob, goneAt: number, cause: OpenFault): EndedJob {
  const { kind, subject, severity, summary } = cause;
  return { ...job, endedAt: Math.round(goneAt), fault: { kind, subject, severity, summary } };
}

function isSame(a: Pick<RememberedJob, "kind" | "id">, b: Pick<RememberedJob, "kind" | "id">): boolean {
  return a.kind === b.kind && a.id === b.id;
}
