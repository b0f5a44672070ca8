// core: pure
import type { AdviceStep } from "@ringrift/protocol";
import { ownerStep, type RequeueRecord, shellWord } from "@ringrift/protocol/internal";
import { isRequeued } from "../jobs/requeue-status.ts";

/** The state of the attempt that the advice is about. */
export interface JobAdviceState {
  readonly isRunning: boolean;
  /** The current decision about its automatic restart. */
  readonly decision?: RequeueRecord | null | undefined;
  readonly hasLaterAttempt?: boolean;
  /** The leader may still requeue the failed job. */
  readonly isUndecided?: boolean;
  /** The ID of a Slurm job that may still run or be requeued, although its ranks have exited. */
  readonly unendedJob?: string | undefined;
  /** `unneeded`: the node is out of service, or has recovered. `servers`: they can drain it. */
  readonly drainOf?: (node: string) => "unneeded" | "servers" | "manual";
}

export type Audience = NonNullable<AdviceStep["audience"]>;

/** Why a manual restart is ruled out. */
interface RestartBlock {
  readonly omits: readonly AdviceStep["type"][];
  readonly replacement: AdviceStep;
}

/** The refusals after which a manual restart would also run the work twice. */
const harmfulRefusals: readonly string[] = ["chain", "successor", "finished"];

const checkOutput = ownerStep("task", "Check the job's output.");
const genericRestart = ownerStep(
  "restart_job",
  "Restart the job. If the problem recurs, contact an administrator.",
);

/** The steps that still apply, in order. Unless there are none, exactly one is marked as next. */
export function planJobAdvice(
  steps: readonly AdviceStep[],
  state: JobAdviceState,
  audience: Audience = "operator",
): readonly AdviceStep[] {
  const own = audience === "owner" ? stepsForOwner(steps, state) : steps;
  const block = restartBlock(state, audience) ?? unendedBlock(own, state);
  const kept = own.filter(({ type }) => !block?.omits.includes(type));
  const planned = [
    ...kept.flatMap((step) => withNodeState(step, state)),
    ...(block !== null && kept.length < own.length ? [block.replacement] : []),
  ];
  const next = planned.find(({ type }) => type !== "note") ?? planned[0];
  return planned.map((step) => (step === next ? { ...step, isNext: true } : step));
}

/** A step without an audience is for operators, so that new advice never reaches an owner by accident. */
function stepsForOwner(steps: readonly AdviceStep[], { isRunning }: JobAdviceState): readonly AdviceStep[] {
  const own = steps.filter(({ audience }) => audience === "owner");
  if (own.length === 0) return [checkOutput, genericRestart];
  const hasLostItsChecks = isRunning && own[0]?.type === "restart_job" && own[0] !== steps[0];
  return hasLostItsChecks ? [checkOutput, ...own] : own;
}

function restartBlock(
  { isRunning, decision, hasLaterAttempt }: JobAdviceState,
  audience: Audience,
): RestartBlock | null {
  const ofAttempt = ["restart_job", "inspect_job", "resume_job"] as const;
  const omits = isRunning ? (["restart_job"] as const) : ([...ofAttempt, "fix_job"] as const);
  if (isRequeued(decision))
    return {
      omits: [...ofAttempt, "fix_job"],
      replacement: ownerStep("wait", "The job has been requeued. Do not restart it manually."),
    };
  if (hasLaterAttempt)
    return {
      omits: ofAttempt,
      replacement: ownerStep("wait", "The job has already been restarted or requeued."),
    };
  // A waiting restart can be blocked for long, so an operator may restart a running job instead.
  const mayOverride = isRunning && audience === "operator";
  if (decision?.state === "scheduled" || (decision?.state === "waiting" && !mayOverride))
    return { omits, replacement: ownerStep("wait", "Wait for the automatic job restart.") };
  if (decision?.state !== "refused" || !harmfulRefusals.includes(decision.reason)) return null;
  const text =
    "Check whether the training has finished, or continues in another job. A restart could repeat it.";
  return { omits, replacement: ownerStep("task", text) };
}

/** A copy would write the same checkpoints as the requeued job. */
function unendedBlock(steps: readonly AdviceStep[], state: JobAdviceState): RestartBlock | null {
  const { unendedJob, isUndecided } = state;
  const omits = ["restart_job"] as const;
  const undecided = ownerStep("wait", "The job may be restarted automatically. Check again in 3 minutes.");
  if (unendedJob === undefined) return isUndecided ? { omits, replacement: undecided } : null;
  const nodes = steps.find(({ type }) => type === "restart_job")?.faultyNodes ?? [];
  const exclude = nodes.map((node) => shellWord(node)).join(",");
  const avoid = exclude === "" ? "" : ` Later jobs need \`--exclude=${exclude}\`.`;
  const text = `Do not start a copy while the job is in the queue, because it may still run or be requeued.${avoid}`;
  return { omits, replacement: ownerStep("wait", text, `squeue --jobs=${shellWord(unendedJob)}`) };
}

function withNodeState(step: AdviceStep, { drainOf }: JobAdviceState): readonly AdviceStep[] {
  const [node] = step.faultyNodes ?? [];
  const drain = step.type === "drain" && node !== undefined ? drainOf?.(node) : undefined;
  if (drain === "unneeded") return [];
  return [drain === "servers" ? { ...step, nodes: step.faultyNodes } : step];
}
