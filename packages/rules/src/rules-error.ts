import { RingRiftError } from "@ringrift/protocol";

/** A rules file that cannot be used; it names every mistake and not only the first one. */
export class RulesError extends RingRiftError {
  readonly mistakes: readonly string[];

  constructor(mistakes: readonly string[]) {
    super(mistakes.join("\n"), {
      code: "RULES_INVALID",
      nextStep: "See `ringrift manual rules` for the file format. Validate with `ringrift config check`.",
    });
    this.mistakes = mistakes;
  }
}
