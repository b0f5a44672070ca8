import { RingRiftError } from "@ringrift/protocol";

/** An invalid rules file. The message lists every error, one per line. */
export class RulesError extends RingRiftError {
  constructor(errors: readonly string[]) {
    super(errors.join("\n"), {
      code: "RULES_INVALID",
      nextStep: "See `ringrift manual rules` for the file format. Validate with `ringrift config check`.",
    });
  }
}
