import { now } from "@ringrift/health-server/test-kit";
import type { JobRequeueAnswer } from "@ringrift/protocol/internal";
import type { Attempt, BatchJob } from "../world/batch-job.ts";
import type { JobEffect } from "../world/environment.ts";
import { raceSeconds } from "./automation.ts";
import type { Guarantee } from "./guarantee.ts";

/** Until a job without progress counts as stuck. */
const stuckSeconds = 60;
const restartSeconds = 60;
const releaseSeconds = 60;
const clusterLimit = { restarts: 5, seconds: 600 };

interface Restart {
  readonly job: BatchJob;
  readonly attempt: Attempt;
  readonly sentAt: number;
  readonly at: number;
}

/** Only eligible jobs are restarted: once for each interruption, within the limits, and to the end. */
export const jobRestarts: Guarantee = (world, { exercised, violated }) => {
  const { operator, servers, setup } = world;
  const { queue } = world.scheduler;
  const hangSeconds = stuckSeconds + (setup.hangGraceSeconds ?? 300);
  const restarts: Restart[] = [];
  const released = new Set<Attempt>();
  /** When a server last decided to restart each job. */
  const plannedAt = new Map<BatchJob, number>();
  const restartsOf = (job: BatchJob): Restart[] => restarts.filter((each) => each.job === job);
  const restartsSince = (time: number): number => restarts.filter(({ sentAt }) => sentAt > time).length;
  /** Slurm has no conditional commands, so a change after the last read goes unnoticed. */
  const isRace = ({ changedAt }: BatchJob, sentAt: number): boolean =>
    changedAt > sentAt - queue.latencySeconds - raceSeconds;
  const hasNewLeader = (since: number): boolean =>
    [...servers.crashes, ...servers.handovers].some((at) => at >= since);
  const wasInterrupted = (since: number): boolean => hasNewLeader(since) || queue.unavailableUntil > since;
  /** For how long a leader has been able to act, less the time that a slow Slurm takes. */
  const calmSeconds = (...since: number[]): number =>
    now() -
    Math.max(servers.leaderSince, servers.frozenUntil, queue.unavailableUntil, ...since) -
    20 * queue.latencySeconds * queue.jobs.length;

  /** The obstacles that no race excuses. */
  function fixedObstacle(job: BatchJob): string | false {
    const { script, attempt } = job;
    const earlier = restartsOf(job);
    if (setup.requeue !== "act") return "the operator has not consented";
    if (script.consent === 0) return "the owner has not consented";
    if (script.obstacle !== null) return `its obstacle is "${script.obstacle}"`;
    if (earlier.some((each) => each.attempt === attempt)) return "this attempt was already requeued";
    if (earlier.length >= script.consent) return "it has reached its limit";
    return earlier.length >= 2 && !script.savesCheckpoints && "it has no newer checkpoint";
  }

  function currentObstacle({ consent, state, attempt: { interruption } }: BatchJob): string | false {
    if (consent === 0) return "the owner has withdrawn consent";
    if (state !== "running" && state !== "failed") return `its state is ${state}`;
    if (interruption === null) return "it has neither a hang nor a node fault";
    return state === "running" && now() - interruption.at < hangSeconds && "its grace period is not over";
  }

  function checkRequeue(job: BatchJob, sentAt: number): string | false {
    const { attempt } = job;
    const isOverLimit = restartsSince(sentAt - clusterLimit.seconds) >= clusterLimit.restarts;
    const mistake = fixedObstacle(job) || (!isRace(job, sentAt) && currentObstacle(job));
    restarts.push({ job, attempt, sentAt, at: now() });
    exercised(`restarts after ${job.script.problem}`, attempt);
    return mistake || (isOverLimit && "the cluster has reached its limit");
  }

  function checkRelease(job: BatchJob, sentAt: number): string | false {
    released.add(job.attempt);
    const planned = plannedAt.get(job) ?? now();
    if (hasNewLeader(planned)) exercised("restarts finished by another leader", job.attempt);
    if (operator.isPaused) exercised("restarts finished during a pause", job.attempt);
    if (job.hold === null || job.hold === "serverRequeue" || isRace(job, sentAt)) return false;
    // After an interrupted request, the owner's identical command cannot be told from it.
    const isAmbiguous = job.hold === "ownerRequeue" && wasInterrupted(planned);
    return !isAmbiguous && "its owner holds it";
  }

  function checkStart(job: BatchJob): string | false {
    const previous = restartsOf(job).find(({ attempt }) => attempt === job.attempts.at(-2))?.attempt;
    if (previous?.interruption?.cause !== "gpuFault" || job.changedAt > previous.startedAt) return false;
    exercised("moves off a faulty node", previous);
    return previous.host === job.attempt.host && "it is on the faulty node again";
  }

  function checkHold(job: BatchJob): void {
    if (job.hold === null) return;
    if (job.hold !== "serverRequeue") exercised("holds of owners", job.attempt);
    else if (calmSeconds(job.completingUntil, restartsOf(job).at(-1)?.at ?? 0) > releaseSeconds)
      violated(`Job ${job.id} is left in the hold of its restart.`);
  }

  function checkOverdue(job: BatchJob): void {
    const { attempt, state } = job;
    const { interruption, host, startedAt, endedAt } = attempt;
    if (interruption === null || state === "pending") return;
    const dueAt = endedAt ?? interruption.at + hangSeconds;
    if (now() < dueAt) return;
    const obstacle =
      fixedObstacle(job) ||
      currentObstacle(job) ||
      (operator.isPaused && "automation is paused") ||
      (restartsSince(dueAt - clusterLimit.seconds) >= clusterLimit.restarts && "of the cluster's limit");
    if (obstacle) exercised(`no restart because ${obstacle}`, attempt);
    // Requeues by the owner or by Slurm can count toward the job's limits.
    if (obstacle || attempt.number > restartsOf(job).length) return;
    const calm = calmSeconds(host.agent.reportingSince, operator.resumedAt);
    // A hang starts a new grace period after a disturbance, but a failed job has only one chance.
    const isObserved = calm > (state === "running" ? hangSeconds + restartSeconds : now() - startedAt);
    if (isObserved && calmSeconds(dueAt) > restartSeconds && queue.latencySeconds < 1)
      violated(`Job ${job.id} is not restarted after its ${interruption.cause}.`);
  }

  async function checkRecord({ job, attempt, sentAt, at }: Restart): Promise<void> {
    if (calmSeconds(at, job.completingUntil) < releaseSeconds) return;
    const response = await operator.request<JobRequeueAnswer>("GET", `/v1/jobs/${job.id}/requeue`);
    const state = response?.records.find((record) => record.attempt === attempt.number)?.state;
    // Without a confirmed request, only the hold proves the requeue, and the owner has removed it.
    if (state === undefined && job.changedAt >= at && !released.has(attempt) && wasInterrupted(sentAt))
      return;
    exercised("recorded restarts", attempt);
    if (state !== "released" && !(state === "abandoned" && job.changedAt > 0))
      violated(`The restart of attempt ${attempt.number} of job ${job.id} is recorded as ${state}.`);
    if (state === "released" && job.attempt === attempt && job.hold === "owner" && !released.has(attempt))
      violated(`Job ${job.id} is recorded as released, but only its owner has changed its hold.`);
  }

  const checks: Partial<Record<JobEffect, (job: BatchJob, sentAt: number) => string | false>> = {
    requeueRequest: () => operator.isPaused && "automation is paused",
    requeue: checkRequeue,
    release: checkRelease,
    jobStart: checkStart,
  };
  return {
    onEffect: (effect) => {
      if (!("job" in effect)) return;
      const job = queue.job(effect.job) as BatchJob;
      // Conflicts are checked again before the release.
      if (effect.type === "conflictCheck" && (job.hold === null || !plannedAt.has(job)))
        plannedAt.set(job, now());
      const mistake = checks[effect.type]?.(job, effect.sentAt);
      if (mistake) violated(`Unexpected ${effect.type} of job ${job.id}: ${mistake}.`);
    },
    onSample: () => {
      queue.jobs.forEach(checkHold);
      queue.jobs.forEach(checkOverdue);
    },
    onEnd: async () => {
      for (const restart of restarts) await checkRecord(restart);
    },
  };
};
