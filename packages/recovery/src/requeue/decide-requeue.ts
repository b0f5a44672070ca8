// core: pure
import {
  durationText,
  failureWindowSeconds,
  type RequeueIntent,
  type RequeuePolicy,
  type RequeueRecord,
} from "@ringrift/protocol/internal";
import type { QueuedJob, RequeueConflict } from "@ringrift/scheduler/internal";
import { allowedRestarts } from "./consent.ts";
import {
  jobObstacles,
  lacksNewCheckpoint,
  type ObservedAttempt,
  ownExclusions,
  type RequeueFacts,
  withdrawalAdvice,
} from "./eligibility.ts";
import { type Obstacle, obstacleAdvice, obstacleText } from "./obstacles.ts";

export const clusterLimit = { restarts: 5, seconds: 600 } as const;
/** They share the replicated state with silences and tokens. */
const maxIntents = 20;
const lastDecisionSeconds = 20;
const clockSkewSeconds = 30;
/** Each node records a failure on its own schedule, and any of them can change the decision. */
const recordSeconds = 40;
/** An agent queries the final state of a job at least every 2 minutes. */
const revisionSeconds = 150;
/** A batch script, an epilog or a crashed node can keep a job active for this long after its ranks have failed. */
export const failureAgeSeconds = 1800;
/** These obstacles of a running job do not pass. */
const lastingObstacles: readonly Candidate["obstacle"][] = [
  "rank_failed",
  "invalid_loss",
  "finished",
  "suspected",
  "not_stopped",
];

/** A job that may need a decision. `start`: it is healthy, and only its consent is checked. */
export interface Candidate extends ObservedAttempt {
  readonly kind: "hang" | "failure" | "start";
  /** When progress stopped. */
  readonly since: number;
  /** Failures only. */
  readonly endedAt?: number;
  readonly cause: string;
  readonly faultyNode: string | null;
  /** Its record lacks Slurm's final state, with which it can still turn out not to have failed. */
  readonly awaitsScheduler?: true;
  /** One of its nodes crashed. */
  readonly isCrash?: true;
  /** Set if a fatal GPU fault has stopped the running job. `certain`: it cannot resume, so it gets no grace period. */
  readonly fatal?: "certain" | "likely";
  /** What the agents' reports say against a restart. It also resets the grace period. */
  readonly obstacle: Obstacle["reason"] | null;
}

export interface DecisionFacts extends RequeueFacts {
  readonly mode: RequeuePolicy["mode"];
  readonly clusterObstacle: Obstacle | null;
  /** What is left of a hang's grace period. */
  readonly graceSeconds: number;
  /** When Slurm last reported the job as running or completing. */
  readonly activeAt: number;
  /** Whether its owner has been notified of a coming restart. */
  readonly isAnnounced: boolean;
}

export type Notice = Pick<RequeueRecord, "state" | "reason" | "text" | "advice">;

/** `ending`: the ranks have failed, and Slurm's final state or a node's record is still missing. */
export type Decision = Notice | "restart" | "ending" | "ignore";

export function clusterObstacle(
  { problem }: RequeuePolicy,
  isPaused: boolean,
  intents: readonly RequeueIntent[],
  now: number,
): Obstacle | null {
  if (isPaused) return { reason: "paused" };
  if (problem !== undefined) return { reason: "unavailable", detail: problem };
  if (intents.filter(({ at }) => Math.abs(now - at) < clusterLimit.seconds).length >= clusterLimit.restarts)
    return { reason: "cluster_limit" };
  return intents.length >= maxIntents ? { reason: "unfinished" } : null;
}

export function decideRequeue(candidate: Candidate, facts: DecisionFacts, now: number): Decision {
  const { queued } = facts;
  if (facts.mode === "off" || !isCurrentAttempt(candidate, queued)) return "ignore";
  const isFailure = candidate.kind === "failure";
  if (allowedRestarts(queued.comment) === 0) {
    const isInterrupted = queued.state === (isFailure ? "failed" : "running");
    return isInterrupted && facts.isAnnounced ? notice("refused", { reason: "no_consent" }) : "ignore";
  }
  const early = isFailure ? decideFinalState(candidate, facts, now) : queued.state !== "running" && "ignore";
  const [obstacle] = jobObstacles(candidate, facts);
  // Otherwise the owner would fix the script, only to meet the next refusal.
  if (typeof early === "object" && early?.reason === "exit_hidden" && obstacle !== undefined)
    return { ...early, advice: [...early.advice, ...obstacleAdvice(obstacle)] };
  if (early) return early;
  if (candidate.kind === "start")
    return obstacle === undefined || queued.restarts > 0 ? "ignore" : notice("not_covered", obstacle);
  const refusal = obstacle ?? interruptionObstacle(candidate, facts, now);
  return refusal === null ? decideTime(candidate, facts) : notice("refused", refusal);
}

/** Null once Slurm shows the consenting job as failed, and its interruption is confirmed. */
function decideFinalState(
  candidate: Candidate,
  { queued, activeAt }: DecisionFacts,
  now: number,
): Decision | null {
  const { endedAt = now, nodes, obstacle } = candidate;
  const { state, finalState } = queued;
  if (isActive(queued)) {
    const isLast = now - endedAt >= failureAgeSeconds - failureWindowSeconds;
    return isLast ? notice("refused", { reason: "script_continues" }) : "ending";
  }
  if (state !== "failed" && (finalState === undefined || finalState === "CANCELLED")) return "ignore";
  // Slurm's state goes into the record of the script's last program, which can still arrive.
  const isPartial = nodes.length < queued.nodes.length || candidate.awaitsScheduler;
  if (isPartial && now - Math.max(queued.endedAt ?? 0, activeAt) < recordSeconds) return "ending";
  const isUnsettled = candidate.awaitsScheduler && now - (queued.endedAt ?? 0) < revisionSeconds;
  if (isUnsettled && finalState === "COMPLETED") return "ending";
  if (obstacle === "unconfirmed") return notice("refused", { reason: obstacle });
  if (state === "failed") return null;
  return notice("refused", {
    reason: finalState === "COMPLETED" ? "exit_hidden" : "ended",
    detail: finalState,
  });
}

export function isActive({ state }: QueuedJob): boolean {
  return state === "running" || state === "completing";
}

/** Processes can outlive their attempt, and any user can claim a job's ID. */
function isCurrentAttempt({ kind, uid, startedAt, since }: Candidate, queued: QueuedJob): boolean {
  if (queued.startedAt === null || (uid ?? queued.uid) !== queued.uid) return false;
  return startedAt >= queued.startedAt - clockSkewSeconds && (kind === "start" || since >= queued.startedAt);
}

export function excludedNode({ faultyNode }: Candidate, { names }: RequeueFacts): string | null {
  return names.get(faultyNode ?? "") ?? null;
}

function interruptionObstacle(candidate: Candidate, facts: DecisionFacts, now: number): Obstacle | null {
  const { kind, obstacle } = candidate;
  const { queued, activeAt } = facts;
  const exclude = excludedNode(candidate, facts);
  if (obstacle !== null && lastingObstacles.includes(obstacle)) return { reason: obstacle };
  if (lacksNewCheckpoint(candidate, facts)) return { reason: "no_checkpoint" };
  if (exclude !== null && queued.requiredNodes.includes(exclude))
    return { reason: "required_node", detail: exclude };
  if (kind !== "failure" || now - Math.max(queued.endedAt ?? 0, activeAt) <= failureWindowSeconds)
    return null;
  return obstacle === null ? (facts.clusterObstacle ?? { reason: "too_late" }) : { reason: obstacle };
}

function decideTime({ kind, obstacle, fatal }: Candidate, facts: DecisionFacts): Decision {
  const { mode, graceSeconds } = facts;
  const isDue = kind === "failure" || fatal === "certain" || graceSeconds <= 0;
  if (mode === "advise") return isDue && obstacle === null ? "restart" : "ignore";
  const delay = obstacle === null ? facts.clusterObstacle : { reason: obstacle };
  if (delay !== null) {
    const waiting = notice("waiting", delay);
    return kind === "hang" ? { ...waiting, advice: [withdrawalAdvice(facts)] } : waiting;
  }
  if (isDue) return "restart";
  return {
    state: "scheduled",
    reason: "",
    text: `Will be restarted unless it resumes within ${durationText(graceSeconds < 60 ? Math.round(graceSeconds) : 60 * Math.round(graceSeconds / 60))}.`,
    advice: [withdrawalAdvice(facts)],
  };
}

const openings = {
  not_covered: "Cannot be restarted automatically",
  refused: "Not restarted",
  waiting: "Restart postponed",
} as const;

export function notice(state: keyof typeof openings, obstacle: Obstacle): Notice {
  const text = `${openings[state]}: ${obstacleText(obstacle)}.`;
  return { state, reason: obstacle.reason, text, advice: obstacleAdvice(obstacle) };
}

/** @param stillFaulty The job's earlier nodes that restarts have excluded. One of them may soon be a spare again. */
export function conflictNotice(
  conflict: RequeueConflict,
  candidate: Candidate,
  facts: RequeueFacts,
  stillFaulty: readonly string[],
  now: number,
): Notice {
  if ("job" in conflict) return notice("refused", { reason: conflict.kind, detail: conflict.job });
  // The last decision within the window gives the real reason.
  const hasTime = now - (facts.queued.endedAt ?? now) < failureWindowSeconds - lastDecisionSeconds;
  if (stillFaulty.length === 0 || !hasTime) {
    const refusal = notice("refused", {
      reason: conflict.kind,
      detail: excludedNode(candidate, facts) ?? "",
    });
    const own = ownExclusions(facts);
    const spare = conflict.excludedSpares?.find((node) => !own.includes(node));
    const text = `Once it has ended or you have canceled it, wait for the repair, or remove ${spare} from its \`--exclude\` list, which rules out every spare node. Then submit it again.`;
    return spare === undefined ? refusal : { ...refusal, advice: [{ text, command: null }] };
  }
  const waiting = notice("waiting", { reason: "faulty_spare", detail: stillFaulty.join(" or ") });
  return candidate.kind === "hang" ? { ...waiting, advice: [withdrawalAdvice(facts)] } : waiting;
}

/** For a consenting job that has failed, and that Slurm no longer lists. */
export function purgedNotice({ obstacle, endedAt = 0 }: Candidate, activeAt: number, now: number): Notice {
  if (obstacle === "unconfirmed") return notice("refused", { reason: obstacle });
  return notice("refused", {
    reason: now - Math.max(endedAt, activeAt) > failureWindowSeconds ? "too_late" : "purged",
  });
}

export const advisedNotice: Notice = {
  state: "advised",
  reason: "",
  text: "Would have been restarted, but this cluster only advises restarts.",
  advice: [],
};
