// core: pure
import { capitalized } from "../format/grammar.ts";
import { readingsOfChecks } from "./readings-of-checks.ts";

/** One reading that a check brings; as a metric its name has `ringrift_` before it. */
export interface CatalogedReading {
  readonly name: string;
  /** Beside `node`. */
  readonly labels: readonly string[];
  readonly meaning: string;
}

/** Every reading by the check that brings it. */
export const readingCatalog: Readonly<Record<string, readonly CatalogedReading[]>> = readingsOfChecks;

/** What a reading means, as one sentence; undefined for one that no check of ours brings. */
export function meaningOf(name: string): string | undefined {
  sentences ??= new Map(
    Object.values(readingCatalog)
      .flat()
      .map((one) => [one.name, `${capitalized(one.meaning)}.`]),
  );
  return sentences.get(name);
}

let sentences: ReadonlyMap<string, string> | undefined;
