// core: pure
import type { ElectionStatus } from "@ringrift/protocol/internal";
import { type Finding, finding } from "./finding.ts";

export interface ServerElection {
  readonly id: string;
  readonly election: ElectionStatus;
}

/** One finding for each distinct view. An agent works without a leader, so a missing one is only a warning. */
export function electionFindings(servers: readonly ServerElection[]): readonly Finding[] {
  const groups = Map.groupBy(servers, ({ election }) => election.problem?.summary ?? election.backend);
  return [...groups.values()].flatMap((group) => {
    if (group[0] === undefined) return [];
    const { detail, tolerance, problem } = group[0].election;
    const names = group.map(({ id }) => id).join(", ");
    return problem === null
      ? finding("election", "ok", `${names}: ${detail} ${tolerance}`.trim())
      : finding(
          "election",
          "warning",
          `${names}: ${problem.summary}. ${detail} ${problem.impact}`,
          problem.action,
        );
  });
}
