import * as fc from "fast-check";
import { runScenario } from "./run-scenario.ts";
import type { Scenario } from "./scenario.ts";

export interface SearchOptions {
  readonly scenarios: fc.Arbitrary<Scenario>;
  readonly seed: number;
  readonly runs: number;
  /** No further scenario starts after this time. */
  readonly seconds?: number;
  readonly shrinks?: boolean;
  /** The guarantees to check; all by default. */
  readonly checked?: readonly string[] | undefined;
}

export interface SearchResult {
  readonly runs: number;
  readonly exercised: ReadonlyMap<string, number>;
  /** The timeline of the smallest failing scenario, and the command that replays it. */
  readonly failure: string | null;
}

/** Runs one random scenario for each consecutive seed, until one violates a guarantee. */
export async function search({
  scenarios,
  seed,
  runs,
  seconds = Number.POSITIVE_INFINITY,
  shrinks = true,
  checked,
}: SearchOptions): Promise<SearchResult> {
  const exercised = new Map<string, number>();
  const deadline = Date.now() + seconds * 1000;
  let failure: string | null = null;
  const property = fc.property(scenarios, async (scenario) => {
    const outcome = await runScenario(scenario, checked);
    if (outcome.violation !== null) failure = report(scenario, outcome.timeline);
    if (failure === null)
      for (const [key, count] of outcome.exercised) exercised.set(key, (exercised.get(key) ?? 0) + count);
    return outcome.violation === null;
  });
  let done = 0;
  for (; done < runs && Date.now() < deadline; done += 1) {
    try {
      await fc.assert(property, {
        seed: seed + done,
        numRuns: 1,
        plugins: [fc.unbiased()],
        endOnFailure: !shrinks,
      });
    } catch (error) {
      if (failure === null) throw error;
      return { runs: done + 1, exercised, failure: `Seed ${seed + done} failed:\n${failure}` };
    }
  }
  return { runs: done, exercised, failure: null };
}

function report(scenario: Scenario, timeline: readonly string[]): string {
  return [...timeline, "", `Replay: pnpm sim:cluster --replay '${JSON.stringify(scenario)}'`].join("\n");
}
