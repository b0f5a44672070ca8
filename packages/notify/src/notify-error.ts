import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";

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
    facts: {
      readonly code: NotifyError["code"];
      readonly retryAfterSeconds?: number;
      readonly nextStep?: string;
      readonly cause?: unknown;
    },
  ) {
    super(message, facts);
    this.retryAfterSeconds = facts.retryAfterSeconds ?? null;
  }
}

/** The error text of a failed delivery, and how to fix it if that is known. */
export function describeFailure(error: unknown): {
  readonly answer: string;
  readonly advice: string | undefined;
} {
  return { answer: errorText(error), advice: error instanceof NotifyError ? error.nextStep : undefined };
}
