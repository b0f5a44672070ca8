import type { EventLog } from "@ringrift/history";
import type { PastJob } from "@ringrift/protocol";
import { isSameTime, readOccurrence } from "@ringrift/protocol/internal";

/** A restart is recorded within this time of the attempt's end. */
const marginSeconds = 3600;
const maxEvents = 10_000;

/** Returns a test for the attempts of a period that an automatic job restart followed. */
export async function readRestartedJobs(
  log: Pick<EventLog, "query">,
  { since, until }: { readonly since: number; readonly until: number },
): Promise<(job: PastJob) => boolean> {
  const period = { since: since - marginSeconds, until: until + marginSeconds };
  const events = await log.query({ names: ["JOB_REQUEUE"], ...period, limit: maxEvents });
  const restarts = events.flatMap(({ name, data }) => {
    const event = readOccurrence(name, data);
    return event?.name === "JOB_REQUEUE" && event.data.state === "released" ? [event.data] : [];
  });
  const byJob = Map.groupBy(restarts, ({ job }) => job.id);
  return ({ kind, id, startedAt, endedAt }) =>
    kind === "slurm" &&
    (byJob.get(id) ?? []).some(
      (restart) =>
        restart.startedAt < endedAt &&
        (restart.since >= (startedAt ?? 0) || isSameTime(restart.since, startedAt ?? 0)),
    );
}
