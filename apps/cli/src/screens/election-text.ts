import type { ElectionStatus } from "@ringrift/protocol/internal";
import { capitalized } from "@ringrift/protocol/internal";

type Problem = NonNullable<ElectionStatus["problem"]>;

export function leaderText(leaderId: string | null, problem: Problem | null): string {
  return (
    leaderId ??
    (problem?.peerLeaderId == null ? "none" : `${problem.peerLeaderId} (reported by other servers)`)
  );
}

export function problemText({ summary, impact, action }: Problem): string {
  return `${capitalized(summary)}. ${impact} ${action}`;
}
