import { capitalized, jobText, jobUser, type LiveNeed } from "@ringrift/protocol/internal";
import { count, counted, jobName, span, timeText } from "../words.ts";

type HitJob = LiveNeed["cost"]["jobs"][number];

/** What a fault costs, in sentences: the jobs that it ended, holds up or puts at risk, and the unusable GPUs. */
export function costText({ jobs: ended, cost, node, nodes, drains }: LiveNeed, now: number): string {
  const { gpus, jobs, moreJobs } = cost;
  const stopped = jobs.filter(({ stoppedAt }) => stoppedAt !== null);
  const running = jobs.filter(({ stoppedAt }) => stoppedAt === null);
  const names = [...running.map(whose), ...(moreJobs > 0 ? [counted(moreJobs, "more job")] : [])];
  const isOfJob = node === null && nodes === undefined;
  // The agents can see processes that the scheduler has no job for.
  const isEmpty = drains.length === (nodes?.length ?? 1) && drains.every((drain) => drain.jobs === 0);
  const [is, has] = running.length + moreJobs === 1 ? ["is", "has"] : ["are", "have"];
  const there = isEmpty
    ? `still ${has} processes there, although the scheduler lists no job`
    : `${is} still running there`;
  const out = `Usable capacity is down by ${counted(gpus, "GPU")}`;
  return [
    ...ended.map(capitalized),
    ...stopped.flatMap((job) => stoppedText(job, now)),
    ...(names.length === 0 || isOfJob ? [] : [`${names.join(", ")} ${there}`]),
    ...(gpus === 0 ? [] : [out]),
  ]
    .map((text) => `${text}.`)
    .join(" ");
}

function whose(job: HitJob): string {
  return jobUser(job) === null || (job.kind === "user" && jobName(job) === jobText(job))
    ? jobName(job)
    : `${jobName(job)} (${jobUser(job)})`;
}

function stoppedText(job: HitJob, now: number): readonly string[] {
  const { gpus, savedAt } = job;
  const since = job.stoppedAt ?? now;
  const hours = (gpus * Math.max(0, now - since)) / 3600;
  const lost =
    hours < 0.1 ? "" : `, wasting ${hours < 10 ? hours.toFixed(1) : count(Math.round(hours))} GPU-hours`;
  return [
    `${whose(job)} has been stuck since ${timeText(since, now)}${lost}`,
    ...(savedAt === null ? [] : [`Its last checkpoint is ${span(savedAt, now)} old`]),
  ];
}
