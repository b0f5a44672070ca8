import type { ValidationOutcome } from "@ringrift/protocol/internal";

/** OK, CRITICAL and UNKNOWN of `ringrift check`. Code 1 remains an error of the command itself. */
export const validationExitCodes: Readonly<Record<ValidationOutcome, number>> = {
  passed: 0,
  failed: 2,
  could_not_test: 3,
};
