import { RingRiftError } from "@ringrift/protocol";
import { type Reliability, reliabilitySchema, type Usage, usageSchema } from "@ringrift/protocol/internal";
import type { CommandLine } from "../command-line.ts";
import { getAnswer } from "./client.ts";
import type { FirstAnswer } from "./first-answer.ts";

export type UsageQuery = Readonly<
  Partial<Record<"from" | "to" | "by" | "job" | "price" | "limit", string | number | undefined>>
>;

export function usageParameters(query: UsageQuery): URLSearchParams {
  return new URLSearchParams(
    Object.entries(query).flatMap(([name, value]): [string, string][] =>
      value === undefined ? [] : [[name, String(value)]],
    ),
  );
}

/** The server rejects a query that would take longer. */
const reportTimeoutMs = 30_000;

export function fetchUsage(
  line: CommandLine,
  query: UsageQuery,
  timeoutMs: number = Math.max(line.timeoutMs, reportTimeoutMs),
): Promise<FirstAnswer<Usage>> {
  return line.ask((server) =>
    getAnswer(`/v1/usage?${usageParameters(query)}`, usageSchema, { ...server, timeoutMs }),
  );
}

export function fetchReliability(line: CommandLine, query: UsageQuery): Promise<FirstAnswer<Reliability>> {
  const timeoutMs = Math.max(line.timeoutMs, reportTimeoutMs);
  return line.ask((server) =>
    getAnswer(`/v1/usage/reliability?${usageParameters(query)}`, reliabilitySchema, { ...server, timeoutMs }),
  );
}

/** Null if the job has no records or usage is unavailable, which must not hide the job's other details. */
export async function fetchJobUsage(line: CommandLine, job: string): Promise<Usage | null> {
  try {
    const { value } = await fetchUsage(line, { job }, line.timeoutMs);
    return value.total === null ? null : value;
  } catch (error) {
    if (error instanceof RingRiftError) return null;
    throw error;
  }
}
