import { RingRiftError } from "@ringrift/protocol";

/** A rules file that cannot be used; it names every mistake and not only the first one. */
export class RulesError extends RingRiftError {
  readonly mistakes: readonly string[];

  constructor(mistakes: readonly string[]) {
    super(mistakes.join("\n"), {
      code: "RULES_INVALID",
      nextStep:
        "See `ringrift manual rules` for the form of the file. `ringrift-health-server config check --rules-file FILE` tries it.",
    });
    this.mistakes = mistakes;
  }
}
