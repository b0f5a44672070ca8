// core: pure

import { runningJobsText, validationText } from "@ringrift/presentation/internal";
import type { Drain } from "@ringrift/protocol";
import {
  blocksUndrain,
  durationText,
  type Repair,
  type RepairStep,
  type RepairStepName,
  repairStallSeconds,
  unknownBoot,
} from "@ringrift/protocol/internal";
import { endsWithUndrain, isWell, type RecoveryNode } from "../core/node-signs.ts";
import {
  isLaterBoot,
  isTesting,
  isValidated,
  rebootTimeoutSeconds,
  validationOf,
} from "../core/return-gate.ts";

const stepTimeoutSeconds = 20 * 60;
/** An agent records why a job ended about 15 s after its exit. */
const jobRecordSeconds = 30;
const revalidationPauseSeconds = 60;

/** The result of the leader's latest order for a node. */
export interface OrderResult {
  readonly step: RepairStepName;
  /** `refused`: it can be retried. `postponed`: likewise, and the agent has canceled its approval. */
  readonly result: "accepted" | "refused" | "postponed" | "failed";
  readonly detail: string;
  /** When the first order of this step was sent. */
  readonly since: number;
}

export interface StepFacts {
  readonly now: number;
  readonly repair: Repair;
  readonly current: RepairStep;
  readonly drain: Drain;
  readonly node: RecoveryNode;
  /** For the current step. */
  readonly attempt: OrderResult | undefined;
  /** Why this node must never be rebooted automatically. */
  readonly veto: () => string | null;
  /** Why reboots must wait. */
  readonly brake: () => string | null;
  /** Such a node cannot recover by itself, so waiting for it has no timeout. */
  readonly isInSharedIncident?: () => boolean;
  /** Why the node has not been undrained although it is ready. */
  readonly undrainProblem: string | undefined;
}

export interface StepVerdict extends Pick<RepairStep, "state" | "detail"> {
  /** The leader should send the step's order. */
  readonly isDue?: boolean;
  /** The node is observed to be working on the step. */
  readonly isAdvancing?: boolean;
  readonly isRebootDeclined?: boolean;
}

/** The state of each step, derived from the scheduler and the node's report, so that any leader can continue. */
export const stepRules: Readonly<Record<RepairStepName, (facts: StepFacts) => StepVerdict>> = {
  drain: ({ drain }) => ({ state: "done", detail: drain.reason }),
  wait: ({ drain }) =>
    drain.jobs === 0 ? { state: "done", detail: "" } : { state: "running", detail: runningJobsText(drain) },
  evidence: judgeEvidence,
  reboot: (facts) => {
    const verdict = judgeReboot(facts);
    return verdict.state === "running" && facts.node.link !== "alive"
      ? { ...verdict, isAdvancing: true }
      : verdict;
  },
  validate: judgeValidation,
  undrain: (facts) =>
    inspectionHold(facts) ??
    plannedWork(facts) ??
    lostContact(facts) ??
    waitFor(
      facts,
      facts.undrainProblem ?? healthProblem(facts.node) ?? "Confirming that the node stays healthy.",
    ),
};

/** Missing evidence does not stop the repair. */
function judgeEvidence(facts: StepFacts): StepVerdict {
  const { repair, drain, node, current, now } = facts;
  const skipped = (why: string): StepVerdict => ({ state: "skipped", detail: `No bundle was saved. ${why}` });
  const evidence = node.maintenance?.evidence?.alert === repair.alert ? node.maintenance.evidence : undefined;
  if (evidence?.state === "saved") return { state: "done", detail: `Saved on the node: ${evidence.detail}` };
  if (evidence?.state === "failed") return skipped(evidence.detail);
  if (isLaterBoot(drain, node.bootId)) return { state: "skipped", detail: "The node has already rebooted." };
  if (evidence !== undefined)
    return now - current.at < stepTimeoutSeconds
      ? { state: "running", detail: "", isAdvancing: node.link === "alive" }
      : skipped("It timed out.");
  const verdict = order(facts);
  return verdict.state === "failed" ? skipped(verdict.detail) : verdict;
}

function judgeReboot(facts: StepFacts): StepVerdict {
  const { repair, drain, node, current, attempt, now } = facts;
  // The node's report can still show an approval that was just canceled.
  const reported = attempt?.result === "postponed" ? undefined : node.maintenance?.reboot;
  const approval = reported?.alert === repair.alert ? reported : undefined;
  const isStarted = current.state === "running" || attempt?.result === "accepted";
  if (isLaterBoot(drain, node.bootId))
    return isStarted || approval !== undefined
      ? { state: "done", detail: "The node has rebooted." }
      : { state: "skipped", detail: "The node has already rebooted since it was drained." };
  if (attempt?.result === "failed") return failed(attempt.detail);
  if (attempt?.result === "accepted") return { state: "running", detail: attempt.detail };
  if (approval?.error !== undefined) return judgeRebootError(facts, approval.error, approval.mayRetry);
  if (current.state === "running") {
    if (now - current.at < rebootTimeoutSeconds) return current;
    const missing = node.link === "alive" ? "reboot" : "come back";
    return failed(
      `The node did not ${missing} within ${durationText(rebootTimeoutSeconds)}. Check its console.`,
    );
  }
  if (approval !== undefined && repair.rebootAt === undefined)
    return {
      state: "running",
      detail: "The reboot request was interrupted and may have been lost. It is never repeated.",
    };
  return judgeRebootStart(facts);
}

function judgeRebootError(facts: StepFacts, error: string, mayRetry: boolean = false): StepVerdict {
  const obstacle = mayRetry ? facts.veto() : error;
  return obstacle === null ? repeat(facts, error, facts.brake()) : failed(obstacle);
}

function judgeRebootStart(facts: StepFacts): StepVerdict {
  const veto =
    facts.drain.repairBoot === unknownBoot
      ? "The agent did not report a boot ID. Reboot the node manually."
      : facts.veto();
  if (veto !== null) return { ...failed(veto), isRebootDeclined: true };
  const emptySince = facts.repair.steps.find(({ step }) => step === "wait")?.at ?? 0;
  if (Math.abs(facts.now - emptySince) < jobRecordSeconds)
    return { state: "waiting", detail: "Waiting for the agent to record the last jobs." };
  const brake = isTesting(facts.node) ? "A validation is running." : facts.brake();
  // An operator's repairs queue for the rate limit.
  return brake === null
    ? order(facts)
    : { state: "waiting", detail: brake, isAdvancing: !!facts.repair.manual };
}

function judgeValidation(facts: StepFacts): StepVerdict {
  const { repair, drain, node, current } = facts;
  const failure = inspectionHold(facts) ?? lostContact(facts);
  if (failure !== null) return failure;
  // This server has no report yet.
  if (node.bootId === undefined) return waitFor(facts, "The node is not reporting.");
  const validation = validationOf(repair, node);
  if (validation !== undefined && isLaterBoot(drain, validation.bootId)) {
    const detail = validationText(validation);
    if (validation.result === null) return { state: "running", detail };
    if (isValidated(repair, node)) return { state: "done", detail };
    if (validation.result.mayRetry && validation.bootId === node.bootId)
      return revalidate(facts, detail, validation.finishedAt ?? 0);
    if (validation.result.outcome !== "passed")
      return failed(`${detail.replace(/[^.…]$/, "$&.")} ${validation.result.nextStep ?? ""}`.trim());
  }
  if (current.state === "running") return failed("The node restarted during the validation.");
  // A new validation is what clears the fault of an earlier one.
  const problem = healthProblem({
    ...node,
    faults: node.faults.filter(({ kind }) => kind !== "validation_failed"),
  });
  return problem === null ? order(facts) : waitFor(facts, problem);
}

function revalidate(facts: StepFacts, problem: string, finishedAt: number): StepVerdict {
  const verdict = repeat(facts, problem);
  return Math.abs(facts.now - finishedAt) < revalidationPauseSeconds ? { ...verdict, isDue: false } : verdict;
}

function healthProblem(node: RecoveryNode): string | null {
  if (isWell(node)) return null;
  const fault = node.faults.find(blocksUndrain);
  return fault === undefined
    ? "The node's checks have not passed yet."
    : `The node has a fault: ${fault.summary}.`;
}

/** Not `waiting`, which would time out. */
function plannedWork({ node }: StepFacts): StepVerdict | null {
  const detail = "The node stays drained until the silence for its planned maintenance ends.";
  return node.hasPlannedWork ? { state: "running", detail } : null;
}

function inspectionHold({ node }: StepFacts): StepVerdict | null {
  const hold = node.faults.find(endsWithUndrain);
  return hold === undefined ? null : failed(hold.action);
}

/** A node that is booting or under test load can miss heartbeats without having crashed. */
function lostContact({ node: { link, state, lastSeenSeconds } }: StepFacts): StepVerdict | null {
  if (
    link === "down" &&
    state === "offline" &&
    (lastSeenSeconds ?? Number.POSITIVE_INFINITY) >= repairStallSeconds
  )
    return failed("The node stopped responding after its reboot.");
  return (lastSeenSeconds ?? 0) >= 600 ? failed("The agent stopped after the reboot.") : null;
}

function waitFor({ now, current, isInSharedIncident }: StepFacts, detail: string): StepVerdict {
  return current.state === "waiting" && now - current.at >= stepTimeoutSeconds && !isInSharedIncident?.()
    ? timedOut(detail)
    : { state: "waiting", detail };
}

function order({ attempt, now }: StepFacts): StepVerdict {
  if (attempt?.result === "failed") return failed(attempt.detail);
  if (attempt !== undefined && now - attempt.since >= stepTimeoutSeconds) return timedOut(attempt.detail);
  return { state: "waiting", detail: attempt?.detail ? `${attempt.detail} Retrying.` : "", isDue: true };
}

/** Repeats an order that the node accepted, but was too busy or too slow to execute. The step keeps its start time. */
function repeat({ current, now }: StepFacts, problem: string, brake: string | null = null): StepVerdict {
  if (current.state === "running" && now - current.at >= stepTimeoutSeconds)
    return timedOut(brake ?? problem);
  return { state: "running", detail: brake ?? `${problem} Retrying.`, isDue: brake === null };
}

function timedOut(detail: string): StepVerdict {
  return failed(`Timed out after ${durationText(stepTimeoutSeconds)}. ${detail}`.trim());
}

function failed(detail: string): StepVerdict {
  return { state: "failed", detail };
}
