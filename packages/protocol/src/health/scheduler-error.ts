import { type ErrorFacts, RingRiftError } from "./errors.ts";

/** As Slurm and the operating system word it. */
const permissionError = /invalid user id|(?:access|permission) denied/i;

/** A job scheduler that does not answer, or refuses. */
export class SchedulerError extends RingRiftError {
  /** How long the job scheduler wants to be left alone, where it says that. */
  readonly retryAfterSeconds: number | undefined;
  /** The server lacks permission, so retrying soon is pointless. */
  readonly isForbidden: boolean;

  constructor(
    message: string,
    facts: ErrorFacts & { readonly retryAfterSeconds?: number; readonly isForbidden?: boolean },
  ) {
    super(message, facts);
    this.retryAfterSeconds = facts.retryAfterSeconds;
    this.isForbidden = facts.isForbidden ?? permissionError.test(message);
  }
}
