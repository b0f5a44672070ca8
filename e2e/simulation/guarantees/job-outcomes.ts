import { now } from "@ringrift/health-server/test-kit";
import type { NotifiedAlert, OwnerPayload } from "../world/environment.ts";
import type { TrainingJob } from "../world/training.ts";
import type { Guarantee } from "./guarantee.ts";

/** Until the agent's record of a failure has reached the leader. */
const recordSeconds = 30;
/** The wait for the verdict, the group wait and a delivery. */
const ownerSeconds = 300;
/** Four speed windows, the group wait and a delivery. */
const slowSeconds = 390;

/** A failed job is never announced as recovered, and only its owner gets its owner notifications. */
export const jobOutcomes: Guarantee = (world, { exercised, violated }) => {
  const notifiedFailures = new Map<TrainingJob, number>();
  const notifiedSlow = new Set<TrainingJob>();
  /** The notification of an automatic restart replaces that of the failure. */
  const requeueNotifiedAt = new Map<TrainingJob, number>();
  const deliveries = new Set<string>();
  const jobOf = (id: string): TrainingJob | undefined => world.jobs.find((job) => job.id === id);
  const failuresOf = ({ history }: TrainingJob): TrainingJob["history"] =>
    history.filter(
      // A requeue kills the attempt, or revives one that has ended.
      ({ state }, index) =>
        /failed|requeued/.test(state) || (/canceled|completed/.test(state) && index < history.length - 1),
    );
  /** After 3 failed jobs, a user's further failures can wait for an hourly summary. */
  const isSummarized = ({ user }: TrainingJob): boolean =>
    [...notifiedFailures.keys()].filter((job) => job.user === user).length >= 3;
  /** Since when the leader has had everything that it needs. */
  const undisturbedSince = ({ node }: TrainingJob): number =>
    Math.max(
      world.host(node).agent.reportingSince,
      world.servers.leaderSince + 60,
      ...[...world.receivers, world.ownerReceiver].map(({ outage }) => outage.until),
    );

  function checkRecovery(job: TrainingJob, title: string): void {
    const { history } = job;
    const resumption = history.findLast(
      ({ state }, index) =>
        state === "training" && /hung|diverged|slow/.test(history[index - 1]?.state ?? ""),
    );
    const hasFailed = failuresOf(job).some(
      ({ at }) => at >= (resumption?.at ?? 0) && now() - Math.max(at, undisturbedSince(job)) > recordSeconds,
    );
    if (!resumption || hasFailed)
      violated(`Job ${job.id} was ${history.map(({ state }) => state).join(", ")}, but: "${title}".`);
  }

  function checkClosed({ id, subject, resolution }: NotifiedAlert, title: string): void {
    const job = jobOf(subject.replace("job:slurm:", ""));
    if (job === undefined) return;
    exercised(`job alerts ${resolution}`, id);
    if (resolution === "recovered" || title.startsWith("RESOLVED")) checkRecovery(job, title);
    const isKnown =
      undisturbedSince(job) < (job.history[0]?.at ?? 0) && now() - job.current.at > recordSeconds;
    const isFailure = resolution === "failed" || resolution === "restarted";
    // Each attempt of a requeued job has its own alert.
    const problems = job.history.filter(({ state }) => /hung|diverged|slow/.test(state)).length;
    if (isFailure ? failuresOf(job).length === 0 : isKnown && failuresOf(job).length >= Math.max(1, problems))
      violated(`The alert of job ${job.id} is wrongly closed as ${resolution}.`);
  }

  function checkOwner({ id, data: { user, title, events } }: OwnerPayload): void {
    if (deliveries.has(id)) return;
    deliveries.add(id);
    for (const { type, jobs } of events)
      for (const job of jobs.flatMap((each) => jobOf(each) ?? [])) {
        if (job.user !== user) violated(`${user} is notified of job ${job.id}.`);
        noteEvent(job, type, title);
      }
  }

  function noteEvent(job: TrainingJob, type: string, title: string): void {
    exercised(`owner events ${type}`, job);
    if (type === "resumed") checkRecovery(job, title);
    if (type === "requeued") requeueNotifiedAt.set(job, now());
    if (type === "slow") notifiedSlow.add(job);
    if (/failed|restarted/.test(type)) notifiedFailures.set(job, (notifiedFailures.get(job) ?? 0) + 1);
  }

  function checkSlowdown(job: TrainingJob): void {
    const [start, problem, end] = job.history;
    const seconds = problem?.state === "slow" ? (end?.at ?? now()) - problem.at : 0;
    const isDue = seconds > slowSeconds && undisturbedSince(job) < (start?.at ?? 0);
    if (notifiedSlow.has(job) ? seconds === 0 : isDue)
      violated(`Job ${job.id} was slow for ${seconds} s, and its owner was ${isDue ? "not " : ""}notified.`);
  }

  return {
    onEffect: (effect) => {
      if (effect.type === "ownerNotification") checkOwner(effect.payload);
      if (effect.type === "notification" && effect.payload.data.reason === "over")
        for (const alert of effect.payload.data.alerts) checkClosed(alert, effect.payload.data.title);
    },
    onEnd: async () => {
      for (const job of world.jobs) {
        checkSlowdown(job);
        const [count, failures] = [notifiedFailures.get(job) ?? 0, failuresOf(job)];
        if (count > failures.length && world.servers.crashes.length === 0)
          violated(
            `Job ${job.id} failed ${failures.length} times, and its owner was notified ${count} times.`,
          );
        const isDue =
          job.current.state === "failed" &&
          !isSummarized(job) &&
          now() - Math.max(job.current.at, undisturbedSince(job)) > ownerSeconds;
        if (isDue && count === 0 && (requeueNotifiedAt.get(job) ?? 0) < job.current.at)
          violated(`The owner of job ${job.id} was not notified of its failure.`);
      }
    },
  };
};
