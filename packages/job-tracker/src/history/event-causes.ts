import { jobKey } from "@ringrift/jobs";
import { attemptGapSeconds, readPart } from "@ringrift/jobs/internal";
import type { ListedEvent } from "@ringrift/protocol";
import { findPrecedingAttempts, type JobHistorySources } from "./job-history.ts";

/** Adds the cause of the whole attempt to each `JOB_ENDED`, whose data has only one node's evidence. */
export async function withCauses(
  sources: JobHistorySources,
  events: readonly ListedEvent[],
): Promise<readonly ListedEvent[]> {
  const ends = events.flatMap((event) => (event.name === "JOB_ENDED" && readPart(event)) || []);
  if (ends.length === 0) return events;
  // The attempt ended before the event, unless its other nodes took longer to exit.
  const found = await findPrecedingAttempts(
    sources,
    ends.flatMap(({ job, nodeId, recordedAt }) =>
      [0, attemptGapSeconds].map((seconds) => [jobKey(job, nodeId), recordedAt + seconds] as const),
    ),
  );
  const causes = new Map(
    ends.map(({ seqs, nodeId, startedAt }, index) => {
      const start = startedAt ?? 0;
      const attempt = found
        .slice(2 * index, 2 * index + 2)
        .flatMap((attempts) => attempts.map(({ job }) => job))
        .filter(
          (job) => job.nodes.includes(nodeId) && (job.startedAt ?? 0) <= start + 0.5 && start <= job.endedAt,
        )
        .sort((a, b) => (b.startedAt ?? 0) - (a.startedAt ?? 0))[0];
      return [seqs[0], attempt?.failed ? attempt.why : ""];
    }),
  );
  return events.map((event) => {
    const cause = causes.get(event.seq);
    return cause ? { ...event, cause } : event;
  });
}
