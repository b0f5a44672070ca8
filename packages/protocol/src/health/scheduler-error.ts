import { type ErrorFacts, RingRiftError } from "./errors.ts";

/** As Slurm and the operating system word it. */
const permissionError = /invalid user id|(?:access|permission) denied/i;

/** A job scheduler that does not answer, or refuses. */
export class SchedulerError extends RingRiftError {
  /** How long the job scheduler wants to be left alone, where it says that. */
  readonly retryAfterSeconds: number | undefined;
  /** The server lacks permission, so retrying soon is pointless. */
  readonly isForbidden: boolean;
  /** From Kubernetes: 401 means invalid credentials, and 403 a missing permission. */
  readonly httpStatus: number | undefined;

  constructor(
    message: string,
    facts: ErrorFacts & Partial<Pick<SchedulerError, "retryAfterSeconds" | "isForbidden" | "httpStatus">>,
  ) {
    super(message, facts);
    this.retryAfterSeconds = facts.retryAfterSeconds;
    this.httpStatus = facts.httpStatus;
    this.isForbidden = facts.isForbidden ?? permissionError.test(message);
  }
}
