import { setTimeout as delay } from "node:timers/promises";

/** The agent yields CPU time to jobs, so it starts slowly on an overloaded host. */
export const responseTimeoutMs = 180_000;

export interface Startup {
  /** Why the service is not ready: empty if it is, and null if it does not respond. */
  readProblems(): Promise<readonly string[] | null>;
  hasExited(): boolean;
  /** Whether to stop waiting for a service that has been responding for this long without becoming ready. */
  isWaitOver(respondingMs: number): Promise<boolean>;
}

interface Timer {
  now(): number;
  sleep(ms: number): Promise<void>;
}

/** Waits for a service that is starting. @returns its last readiness problems, or why there is no response */
export async function waitForStartup(
  service: Startup,
  timer: Timer = { now: () => performance.now(), sleep: delay },
): Promise<readonly string[] | "exited" | "unresponsive"> {
  const deadline = timer.now() + responseTimeoutMs;
  let respondedAt: number | undefined;
  for (;;) {
    const polledAt = timer.now();
    const problems = await service.readProblems();
    if (problems !== null) {
      respondedAt ??= timer.now();
      if (problems.length === 0 || (await service.isWaitOver(timer.now() - respondedAt))) return problems;
    } else if (service.hasExited()) return "exited";
    else if (timer.now() > deadline) return "unresponsive";
    // Polling must not take the CPU time that the service needs to start.
    await timer.sleep(Math.min(5000, Math.max(200, 4 * (timer.now() - polledAt))));
  }
}
