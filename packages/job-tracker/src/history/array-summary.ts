// core: pure

import { endedJobState, type JobStateName, jobState } from "@ringrift/presentation/internal";
import type { JobOwner, JobRow } from "@ringrift/protocol";
import { type ArrayOutcome, arrayIdOf, arrayOutcomes, type JobArray } from "@ringrift/protocol/internal";
import type { StoredJob } from "./job-records.ts";

const maxExamples = 3;
const maxCauses = 10;

interface Group {
  readonly outcome: ArrayOutcome;
  readonly state?: JobStateName;
  readonly cause: string;
  tasks: number;
  readonly examples: string[];
}

/** Counts each task of one array once. Add the running tasks first, then the ended attempts, newest first. */
export class ArraySummary {
  readonly #id: string;
  readonly #tasks = new Set<string>();
  readonly #groups = new Map<string, Group>();
  #owner: JobOwner | null = null;

  constructor(id: string) {
    this.#id = id;
  }

  addRunning(job: JobRow): void {
    if (job.endedAt === null)
      this.#add(job, job.progress?.motion === "stuck" ? "stuck" : "running", jobState(job), "");
  }

  addEnded({ job, stoppedAs }: StoredJob): void {
    const ownOutcome = job.failed === null ? "unknown" : "completed";
    const state = endedJobState(job);
    if (job.failed === true) this.#add(job, "failed", state, job.diagnosis?.summary ?? "");
    else this.#add(job, stoppedAs === "cancelled" ? "canceled" : (stoppedAs ?? ownOutcome), state, "");
  }

  /** Undefined if no task belongs to the array. */
  result(truncated: boolean): JobArray | undefined {
    if (this.#owner === null) return undefined;
    const groups = [...this.#groups.values()].sort(
      (a, b) => arrayOutcomes.indexOf(a.outcome) - arrayOutcomes.indexOf(b.outcome) || b.tasks - a.tasks,
    );
    const rare = groups.filter(({ outcome }) => outcome === "failed").slice(maxCauses);
    if (rare.length > 0)
      groups.splice(maxCauses, rare.length, {
        outcome: "failed",
        cause: "Other causes",
        tasks: rare.reduce((sum, { tasks }) => sum + tasks, 0),
        examples: rare.flatMap(({ examples }) => examples).slice(0, maxExamples),
      });
    const { name, user } = this.#owner;
    return { id: this.#id, name, user, tasks: this.#tasks.size, groups, truncated };
  }

  #add(job: JobOwner, outcome: ArrayOutcome, state: JobStateName, cause: string): void {
    const { arrayId = "" } = job;
    if (arrayIdOf(job) !== this.#id || this.#tasks.has(arrayId)) return;
    this.#tasks.add(arrayId);
    if (!this.#owner?.name) this.#owner = job;
    const key = JSON.stringify([outcome, state, cause]);
    const group = this.#groups.get(key) ?? { outcome, state, cause, tasks: 0, examples: [] };
    this.#groups.set(key, group);
    group.tasks += 1;
    if (group.examples.length < maxExamples) group.examples.push(arrayId);
  }
}
