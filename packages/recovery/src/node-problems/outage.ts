// core: pure
import { createFault, type OpenFault } from "@ringrift/protocol";
import { errorText, SchedulerError } from "@ringrift/protocol/internal";

/** Consecutive failures of one kind of request. Times are monotonic seconds. */
export interface Outage {
  readonly since: number;
  readonly retryAt: number;
  readonly cause: string;
}

const maxBackoffSeconds = 30;
const maxRetryAfterSeconds = 300;
/** An API server restart takes less time. */
const faultAfterSeconds = 60;

/** Waits as long as the outage has lasted, which doubles the delay with each failure. */
export function extendOutage(before: Outage | undefined, error: unknown, now: number): Outage {
  const since = before?.since ?? now;
  const requestedSeconds = error instanceof SchedulerError ? (error.retryAfterSeconds ?? 0) : 0;
  const delaySeconds = Math.max(
    Math.min(now - since, maxBackoffSeconds),
    Math.min(requestedSeconds, maxRetryAfterSeconds),
  );
  return { since, retryAt: now + delaySeconds, cause: errorText(error) };
}

/** At most one fault for all lasting outages. */
export function outageFaults(outages: Iterable<Outage>, now: number): readonly OpenFault[] {
  const lasting = [...outages].find(({ since }) => now - since >= faultAfterSeconds);
  if (lasting === undefined) return [];
  const fault = createFault(
    "kubernetes_updates_failing",
    "kubernetes",
    "updates of Kubernetes node conditions or Events are failing",
    { evidence: lasting.cause },
  );
  return [{ ...fault, ageSeconds: Math.round(now - lasting.since) }];
}
