import type { ProposalOf } from "./proposal-schema.ts";
import type { StoredDecisions } from "./stored-decisions.ts";

const stageOrder = { planned: 0, held: 1, released: 2, abandoned: 2 } as const;

/** An attempt has at most one intent, whose stage only advances. A late proposal from an earlier leader changes nothing. */
export function applyRequeue(
  decisions: StoredDecisions,
  { type, intent }: ProposalOf<"requeue" | "end_requeue">,
): StoredDecisions {
  const { requeues = [] } = decisions;
  const current = requeues.find(({ job, attempt }) => job.id === intent.job.id && attempt === intent.attempt);
  if (current !== undefined && current.at !== intent.at) return decisions;
  const others = requeues.filter((each) => each !== current);
  if (type === "end_requeue")
    return current?.stage === intent.stage ? { ...decisions, requeues: others } : decisions;
  if (current !== undefined && stageOrder[intent.stage] <= stageOrder[current.stage]) return decisions;
  return { ...decisions, requeues: [...others, { ...current, ...intent }] };
}
