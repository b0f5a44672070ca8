import type { JobQuery, JobReply } from "@ringrift/protocol/internal";
import { isTopic, readColumns } from "../job-ends/slurm-queries.ts";
import { failedWith, isOutage, type SlurmCall } from "./commands.ts";
import { areJobsHidden } from "./privacy.ts";
import { unknownJob } from "./queries.ts";
import { singleQueriesWithin } from "./rate-limit.ts";

/** An agent waits 10 s after its last rank's exit, so the state that it gets was read after that exit. */
const maxAgeSeconds = 5;
const maxPending = 32;

interface Entry {
  readonly reply: Promise<JobReply>;
  expiresAt: number;
}

/** Reads jobs for agents, with one query for all nodes that request the same. Never rejects. */
export function createSharedJobs(
  call: SlurmCall,
  nowSeconds: () => number,
): (query: JobQuery) => Promise<JobReply> {
  const entries = new Map<string, Entry>();
  let pending = 0;

  async function read({ job, topic }: JobQuery): Promise<JobReply> {
    if (!isTopic(topic)) return "unavailable";
    try {
      return await readColumns(call, job, topic);
    } catch (error) {
      // If Slurm is overloaded, one query per node would make that worse.
      if (isOutage(error) && !failedWith(error, /unable to contact/i)) return "busy";
      return failedWith(error, unknownJob) && !(await areJobsHidden(call)) ? [] : "unavailable";
    }
  }

  return async (query) => {
    for (const [key, { expiresAt }] of entries) if (nowSeconds() >= expiresAt) entries.delete(key);
    const key = `${query.topic} ${query.job}`;
    const known = entries.get(key);
    if (known !== undefined) return await known.reply;
    // Under a rate limit, that is a backlog of about 10 s.
    if (pending >= Math.min(maxPending, 4 * singleQueriesWithin(call.budget?.limit, maxPending)))
      return "busy";
    const entry: Entry = {
      reply: read(query).catch(() => "unavailable"),
      expiresAt: Number.POSITIVE_INFINITY,
    };
    entries.set(key, entry);
    pending += 1;
    const reply = await entry.reply;
    pending -= 1;
    entry.expiresAt = nowSeconds() + maxAgeSeconds;
    return reply;
  };
}
