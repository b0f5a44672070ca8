import type { JobFacts, TrackedJob } from "./attempt.ts";
import { stepAttempts, untracked } from "./step-attempts.ts";

/** Slurm job 5 at the time 300, without attempts and with automatic restarts off. */
export function jobFacts(fields: Partial<JobFacts> = {}): JobFacts {
  return {
    owner: { kind: "slurm", id: "5", name: "train", user: "alice" },
    requeue: { mode: "off", records: [], intents: [] },
    ...{ records: [], parts: [], running: undefined, now: 300, aheadSeconds: 0 },
    faultsOf: () => [],
    ...fields,
  };
}

/** Steps a job through these observations. */
export function track(...steps: readonly Partial<JobFacts>[]): TrackedJob {
  return steps.map((fields) => jobFacts(fields)).reduce(stepAttempts, untracked);
}
