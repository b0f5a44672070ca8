import { now } from "@ringrift/health-server/test-kit";
import type { FinishedJob } from "@ringrift/protocol/internal";
import type { Host } from "./host.ts";

/** Longer than a leader change and a repair, so that old failures are listed again. */
const minJobAgeSeconds = 900;

/** Batch jobs that last a second and open no GPU, so that only the scheduler knows them. */
export class ShortJobs {
  /** The hosts that fail every job, although their checks pass. */
  readonly broken: Set<Host> = new Set();
  readonly wasBroken: Set<Host> = new Set();
  /** Every job fails on every host. */
  isClusterBroken = false;
  /** The jobs of each host, the oldest first. */
  readonly ran: Map<Host, FinishedJob[]> = new Map();
  #nextId = 1000;

  run(host: Host, user: string, isScriptBroken: boolean = false): void {
    const endedAt = Math.floor(now());
    const jobs = this.ran.get(host) ?? [];
    jobs.push({
      ...{ id: String(this.#nextId++), user, script: `/home/${user}/train.sh` },
      ...{ nodes: [host.schedulerName ?? ""], startedAt: endedAt - 1, endedAt },
      hasFailed:
        isScriptBroken || this.isClusterBroken || this.broken.has(host) || host.activeFaults.length > 0,
    });
    this.ran.set(host, jobs);
  }

  list(): FinishedJob[] {
    return [...this.ran.values()].flat().filter(({ endedAt }) => now() - endedAt < minJobAgeSeconds);
  }
}
