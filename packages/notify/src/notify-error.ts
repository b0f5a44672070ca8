import { type ErrorFacts, RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import type { LastResponse } from "./plan/send-schedule.ts";

/**
 * A message that was not taken.
 *
 * - `NOT_REACHED`: it did not arrive.
 * - `UNCERTAIN`: there was no answer, and it may have arrived.
 * - `UNANSWERED`: the receiver has the whole message, and did not say whether it takes it.
 * - `REFUSED`: the receiver answered and did not take it.
 * - `MESSAGE_REFUSED`: the same, because of what is in the message.
 */
export class NotifyError extends RingRiftError {
  declare readonly code: "NOT_REACHED" | "UNCERTAIN" | "UNANSWERED" | "REFUSED" | "MESSAGE_REFUSED";
  /** The receiver asks for no message before this time has passed. */
  readonly retryAfterSeconds: number | null;

  constructor(
    message: string,
    facts: ErrorFacts & Pick<NotifyError, "code"> & { readonly retryAfterSeconds?: number },
  ) {
    super(message, facts);
    this.retryAfterSeconds = facts.retryAfterSeconds ?? null;
  }
}

export function describeFailure(error: unknown): LastResponse {
  return { answer: errorText(error), advice: error instanceof NotifyError ? error.nextStep : undefined };
}

/** What is wrong in the settings of a receiver. */
export function mistake(message: string, nextStep: string): RingRiftError {
  return new RingRiftError(message, { code: "BAD_RECEIVER", nextStep });
}
