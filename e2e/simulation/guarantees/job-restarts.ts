import { now } from "@ringrift/health-server/test-kit";
import type { JobRequeueAnswer } from "@ringrift/protocol/internal";
import type { BatchJob, BatchRun } from "../world/batch-job.ts";
import type { JobEffect } from "../world/environment.ts";
import { raceSeconds } from "./automation.ts";
import type { Guarantee } from "./guarantee.ts";
import { reservationChecks } from "./reservations.ts";

/** Until a job without progress counts as stuck. */
const stuckSeconds = 60;
/** Until the reports show that a job with a lost GPU has stopped. */
const fatalSeconds = 15;
const restartSeconds = 60;
const resumeSeconds = 60;
const refusalSeconds = 180;
const clusterLimit = { restarts: 5, seconds: 600 };

interface Restart {
  readonly job: BatchJob;
  readonly attempt: BatchRun;
  readonly sentAt: number;
  readonly at: number;
}

/** When the command was given, or null unless it is in force: no later command of a person has lifted it. */
function inForce({ commands }: BatchJob, given: readonly string[], lifted: readonly string[]): number | null {
  const last = commands.findLast(({ name }) => given.includes(name) || lifted.includes(name));
  return last !== undefined && given.includes(last.name) ? last.at : null;
}
const heldAt = (job: BatchJob): number | null => inForce(job, ["hold", "requeuehold"], ["release"]);
const canceledAt = (job: BatchJob): number | null => inForce(job, ["cancel"], ["requeue", "requeuehold"]);

/** Only eligible jobs are restarted: once for each interruption, within the limits, and to the end. A hold or cancellation wins. */
export const jobRestarts: Guarantee = (world, { exercised, violated }) => {
  const { operator, servers, setup } = world;
  const { queue } = world.scheduler;
  const hangSeconds = stuckSeconds + (setup.hangGraceSeconds ?? 300);
  const delayOf = ({ cause }: NonNullable<BatchRun["interruption"]>): number =>
    cause === "lostGpuHang" ? fatalSeconds : hangSeconds;
  const restarts: Restart[] = [];
  const resumed = new Set<BatchRun>();
  /** When a server last decided to restart each job. */
  const plannedAt = new Map<BatchJob, number>();
  const restartsOf = (job: BatchJob): Restart[] => restarts.filter((each) => each.job === job);
  const restartsSince = (time: number): number => restarts.filter(({ sentAt }) => sentAt > time).length;
  /** A requeue cannot depend on the comment or a suspension, so a change after the last read goes unnoticed. */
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
    if (script.ras === "advancing") return "its collective counts are advancing";
    if (earlier.some((each) => each.attempt === attempt)) return "this attempt was already requeued";
    if (earlier.length >= Math.min(script.consent, setup.requeueLimit ?? 3))
      return "it has reached its limit";
    return earlier.length >= 2 && !script.savesCheckpoints && "it has no newer checkpoint";
  }

  function currentObstacle(job: BatchJob): string | false {
    const {
      consent,
      state,
      attempt: { interruption },
    } = job;
    if (heldAt(job) !== null) return "it is held";
    if (job.isSuspended) return "it is suspended";
    if (consent === 0) return "the owner has withdrawn consent";
    if (state !== "running" && state !== "failed") return `its state is ${state}`;
    if (interruption === null) return "it has neither a hang nor a node fault";
    return (
      state === "running" && now() - interruption.at < delayOf(interruption) && "its grace period is not over"
    );
  }

  function checkRequeue(job: BatchJob, sentAt: number): string | false {
    const { attempt } = job;
    const isOverLimit = restartsSince(sentAt - clusterLimit.seconds) >= clusterLimit.restarts;
    // Only the requeue of a failed job is unconditional, and its owner must requeue it to cancel it.
    const hasFailed = job.training.history.some(
      ({ state, at }) => state === "failed" && at >= attempt.startedAt,
    );
    const isUndone = canceledAt(job) !== null && !(hasFailed && isRace(job, sentAt));
    const mistake =
      (isUndone && "it was canceled") || fixedObstacle(job) || (!isRace(job, sentAt) && currentObstacle(job));
    restarts.push({ job, attempt, sentAt, at: now() });
    exercised(`restarts after ${job.script.problem}`, attempt);
    return mistake || (isOverLimit && "the cluster has reached its limit");
  }

  function checkResume(job: BatchJob): false {
    resumed.add(job.attempt);
    if (hasNewLeader(plannedAt.get(job) ?? now()))
      exercised("restarts finished by another leader", job.attempt);
    if (operator.isPaused) exercised("restarts finished during a pause", job.attempt);
    return false;
  }

  function checkStart(job: BatchJob): string | false {
    const previous = restartsOf(job).find(({ attempt }) => attempt === job.attempts.at(-2));
    if (previous === undefined || !/gpu/i.test(previous.attempt.interruption?.cause ?? "")) return false;
    const { attempt, at } = previous;
    // Without a leader or Slurm, the job starts after Slurm's own delay.
    const isUnattended = !resumed.has(attempt) && wasInterrupted(at - restartSeconds);
    if (job.changedAt > attempt.startedAt || job.rejectsUpdates || isUnattended) return false;
    exercised("moves off a faulty node", attempt);
    const isFaulty = attempt.host.activeFaults.some(({ type }) => type.kind === "gpu_lost");
    return isFaulty && attempt.host === job.attempt.host && "it is on the faulty node again";
  }

  function checkCommands(job: BatchJob): void {
    const held = heldAt(job);
    const restart = restartsOf(job).find(({ attempt }) => attempt === job.attempt);
    const stage = (at: number): string =>
      `${restart !== undefined && restart.at <= at ? "after" : "before"} a requeue`;
    for (const { name, at } of job.commands) if (plannedAt.has(job)) exercised(`${name} ${stage(at)}`, job);
    if (held !== null && job.hold === null) violated(`The hold of job ${job.id} was lifted.`);
    if (held === null && job.hold !== null) violated(`Job ${job.id} is left in a hold.`);
    if (restart === undefined || job.state !== "pending" || job.rejectsUpdates) return;
    // Slurm delays the job again after its owner's requeue.
    if (job.commands.some(({ name, at }) => name.startsWith("requeue") && at >= restart.at)) return;
    if (job.eligibleAt > now() && calmSeconds(job.completingUntil, restart.at) > resumeSeconds)
      violated(`The start of job ${job.id} is still postponed.`);
  }

  function checkOverdue(job: BatchJob): void {
    const { attempt, state } = job;
    const { interruption, host, startedAt, endedAt } = attempt;
    if (interruption === null || state === "pending") return;
    const dueAt = endedAt ?? interruption.at + delayOf(interruption);
    if (now() < dueAt) return;
    const obstacle =
      fixedObstacle(job) ||
      currentObstacle(job) ||
      (operator.isPaused && "automation is paused") ||
      (restartsSince(dueAt - clusterLimit.seconds) >= clusterLimit.restarts && "of the cluster's limit");
    if (obstacle) exercised(`no restart because ${obstacle}`, attempt);
    // Requeues by the owner or by Slurm can count toward the job's limits.
    if (obstacle || attempt.number > restartsOf(job).length) return;
    // A refused job is read again within 5 minutes.
    const lifted = job.commands.flatMap(({ name, at }) => (/release|unsuspend/.test(name) ? at + 300 : []));
    const calm = calmSeconds(host.agent.reportingSince, operator.resumedAt, ...lifted);
    // A hang starts a new grace period after a disturbance, but a failed job has only one chance.
    const isObserved =
      calm > (state === "running" ? delayOf(interruption) + restartSeconds : now() - startedAt);
    if (isObserved && calmSeconds(dueAt) > restartSeconds && queue.latencySeconds < 1)
      violated(`Job ${job.id} is not restarted after its ${interruption.cause}.`);
  }

  async function checkRecord({ job, attempt, sentAt, at }: Restart): Promise<void> {
    if (calmSeconds(at, job.completingUntil) < resumeSeconds) return;
    const response = await operator.request<JobRequeueAnswer>("GET", `/v1/jobs/${job.id}/requeue`);
    const state = response?.records.find((record) => record.attempt === attempt.number)?.state;
    // Without a confirmed request, only the restart count proves the requeue, and the owner has raised it again.
    const isHidden = job.commands.some((command) => command.name.startsWith("requeue") && command.at >= at);
    if (state === undefined && isHidden && wasInterrupted(sentAt)) return;
    exercised("recorded restarts", attempt);
    if (state !== "released" && !(state === "abandoned" && (job.changedAt > 0 || job.isPurged)))
      violated(`The restart of attempt ${attempt.number} of job ${job.id} is recorded as ${state}.`);
    if (state === "released" && job.attempt === attempt && (heldAt(job) ?? now()) < at + 1)
      violated(`Job ${job.id} is recorded as released, although it was held.`);
  }

  /** The owner of a covered job that has failed, and was not restarted, learns why. */
  async function checkRefusal(job: BatchJob): Promise<void> {
    const { attempt, script, training } = job;
    const { endedAt, startedAt, host, interruption, number } = attempt;
    const isCovered = setup.requeue === "act" && script.consent > 0 && script.obstacle === null;
    const isInterrupted = interruption !== null || script.problem === "logOnly";
    if (!isCovered || !isInterrupted || training.current.state !== "failed" || job.changedAt > 0) return;
    if (restartsOf(job).some((each) => each.attempt === attempt)) return;
    if (
      calmSeconds(host.agent.reportingSince) < now() - startedAt ||
      now() - (endedAt ?? now()) < refusalSeconds
    )
      return;
    const response = await operator.request<JobRequeueAnswer>("GET", `/v1/jobs/${job.id}/requeue`);
    const record = response?.records.find((each) => each.attempt === number);
    exercised(`refusals ${record?.reason}`, attempt);
    if (record?.state !== "refused")
      violated(`The owner of job ${job.id} does not learn why it was not restarted.`);
  }

  const reservations = reservationChecks(world, { exercised, violated }, calmSeconds);
  const checks: Partial<Record<JobEffect, (job: BatchJob, sentAt: number) => string | false>> = {
    requeueRequest: () => operator.isPaused && "automation is paused",
    requeue: checkRequeue,
    resume: checkResume,
    jobStart: (job) => checkStart(job) || reservations.checkStart(job, restartsOf(job)),
    reserve: (job, sentAt) => fixedObstacle(job) || reservations.checkCreation(job, restartsOf(job), sentAt),
  };
  return {
    onEffect: (effect) => {
      if (!("job" in effect)) return;
      const job = queue.job(effect.job) as BatchJob;
      // Conflicts are checked again after the requeue.
      if (effect.type === "conflictCheck" && (job.state !== "pending" || !plannedAt.has(job)))
        plannedAt.set(job, now());
      const mistake = checks[effect.type]?.(job, effect.sentAt);
      if (mistake) violated(`Unexpected ${effect.type} of job ${job.id}: ${mistake}.`);
    },
    onSample: () => {
      queue.jobs.forEach(checkCommands);
      queue.jobs.forEach(checkOverdue);
      reservations.checkUse();
    },
    onEnd: async () => {
      for (const restart of restarts) await checkRecord(restart);
      for (const job of queue.jobs) await checkRefusal(job);
    },
  };
};
