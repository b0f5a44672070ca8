import { RingRiftError } from "@ringrift/protocol";

/** What is wrong in the settings of a receiver. */
export function mistake(message: string, nextStep: string): RingRiftError {
  return new RingRiftError(message, { code: "BAD_RECEIVER", nextStep });
}
