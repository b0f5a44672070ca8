import { after, now, sleep } from "@ringrift/health-server/test-kit";
import { SchedulerError } from "@ringrift/protocol/internal";
import type { JobControl } from "@ringrift/scheduler/internal";
import type { BatchJob } from "./batch-job.ts";
import type { Environment, JobEffect } from "./environment.ts";
import type { Host } from "./host.ts";
import type { ServiceOutage } from "./outage.ts";

const responseSeconds = 0.03;
const timeoutSeconds = 10;
const postponeSeconds = 600;
const reservationSeconds = 600;
/** On a busy cluster, a job without a reservation waits for this long. */
const queueSeconds = 200;

export interface Reservation {
  readonly job: BatchJob;
  readonly host: Host;
  readonly createdAt: number;
}

/** A server process, as Slurm's client. */
export interface SlurmClient {
  isRunning(): boolean;
  /** It handles no response before this time. */
  frozenUntil: number;
}

/** The batch jobs of the simulated Slurm. */
export class JobQueue {
  readonly jobs: BatchJob[] = [];
  readonly reservations: Map<string, Reservation> = new Map();
  isBusy = false;
  /** Of each request, and again of its response. */
  latencySeconds: number = responseSeconds;
  /** Until then, requests time out. The controller applies the changes among them shortly afterward. */
  stalledUntil = 0;
  readonly #outage: ServiceOutage;
  readonly #hostsInService: () => Host[];
  readonly #environment: Environment;

  constructor(outage: ServiceOutage, hostsInService: () => Host[], environment: Environment) {
    this.#outage = outage;
    this.#hostsInService = hostsInService;
    this.#environment = environment;
  }

  /** When the latest outage or stall ends. */
  get unavailableUntil(): number {
    return Math.max(this.#outage.until, this.stalledUntil);
  }

  job(id: string): BatchJob | undefined {
    return this.jobs.find((job) => job.id === id);
  }

  hostsFor({ excludedNodes }: Pick<BatchJob, "excludedNodes">): Host[] {
    return this.#hostsInService().filter(({ schedulerName }) => !excludedNodes.has(schedulerName ?? ""));
  }

  /** Starts each queued job, on its previous node if possible. */
  schedule(): void {
    for (const [name, { createdAt }] of this.reservations)
      if (now() - createdAt >= reservationSeconds) this.#endReservation(name);
    for (const job of this.jobs.filter(({ canStart }) => canStart)) {
      const hosts = this.hostsFor(job);
      const reserved = hosts.find((each) => each === this.reservations.get(job.reservation ?? "")?.host);
      const host = reserved ?? hosts.find((each) => each === job.attempt.host) ?? hosts[0];
      const isQueued = this.isBusy && reserved === undefined && now() < job.eligibleAt + queueSeconds;
      if (host === undefined || isQueued) continue;
      job.start(host);
      this.#environment.record({ type: "jobStart", job: job.id, sentAt: now() });
    }
  }

  control(client: SlurmClient): JobControl {
    const checked = new Set<string>();
    const record = (type: JobEffect, job: string, sentAt: number = now()): void =>
      this.#environment.record({ type, job, sentAt });
    const send = async (id: string, apply: (job: BatchJob) => boolean): Promise<void> => {
      const isAccepted = await this.#call(client, () => {
        const job = this.job(id);
        return job !== undefined && !job.isPurged && apply(job);
      });
      if (!isAccepted)
        throw new SchedulerError("Slurm rejected the change.", { code: "JOB_CHANGE_REJECTED" });
    };
    const update = (type: JobEffect, id: string, apply: (job: BatchJob) => void): Promise<void> => {
      const sentAt = now();
      return send(id, (job) => {
        if (job.state !== "pending" || job.rejectsUpdates) return false;
        record(type, id, sentAt);
        apply(job);
        return true;
      });
    };
    return {
      read: (id) =>
        this.#call(client, () => {
          if (checked.delete(id)) record("lastRead", id);
          const job = this.job(id);
          return job === undefined || job.isPurged ? null : job.describe();
        }),
      conflict: ({ id }) =>
        this.#call(client, () => {
          record("conflictCheck", id);
          if (this.job(id)?.script.obstacle === "successor") return { kind: "successor", job: "99" } as const;
          checked.add(id);
          return null;
        }),
      queuedSuccessor: () => this.#call(client, () => null),
      requeue: ({ id, state }) => {
        const sentAt = now();
        if (client.isRunning()) record("requeueRequest", id);
        return send(id, (job) => {
          // `scontrol requeue Incomplete`
          if (state !== "failed" && job.state !== "running") return true;
          if (job.state === "pending") return false;
          record("requeue", id, sentAt);
          job.requeue();
          return true;
        });
      },
      postpone: ({ id }, { exclude, readmit = [] } = { exclude: null }) =>
        update("postpone", id, (job) => {
          for (const node of readmit) job.excludedNodes.delete(node);
          if (exclude !== null) job.excludedNodes.add(exclude);
          job.eligibleAt = Math.max(job.eligibleAt, now() + postponeSeconds);
        }),
      resume: ({ id }) => update("resume", id, (job) => Object.assign(job, { eligibleAt: now() })),
      reserve: ({ id }, name, faulty) => {
        const sentAt = now();
        return this.#call(client, () => {
          const job = this.job(id) as BatchJob;
          const hosts = this.hostsFor(job).filter(({ schedulerName }) => schedulerName !== faulty);
          const host = hosts.find((each) => each === job.attempt.host) ?? hosts[0];
          if (host === undefined) return "no_replacement";
          record("reserve", id, sentAt);
          this.reservations.set(name, { job, host, createdAt: now() });
          return null;
        });
      },
      attach: ({ id }, name) =>
        name === null || this.reservations.has(name)
          ? update("attach", id, (job) => Object.assign(job, { reservation: name ?? undefined }))
          : send(id, () => false),
      endReservation: (name) =>
        this.#call(client, () => {
          const job = this.reservations.get(name)?.job;
          if (job !== undefined) record("endReservation", job.id);
          this.#endReservation(name);
        }),
    };
  }

  #endReservation(name: string): void {
    const job = this.reservations.get(name)?.job;
    if (job?.reservation === name) job.reservation = undefined;
    this.reservations.delete(name);
  }

  /** A request that was sent takes effect even if its client has died. */
  async #call<Value>(client: SlurmClient, action: () => Value): Promise<Value> {
    const failure = (): Error => new SchedulerError("Slurm is not responding.", { code: "SCHEDULER_FAILED" });
    if (!client.isRunning() || this.#outage.mode === "refuses") throw failure();
    await sleep(this.latencySeconds);
    if (now() < this.stalledUntil) {
      after(this.stalledUntil + 3 - now(), action);
      await sleep(timeoutSeconds);
      throw failure();
    }
    const value = action();
    await sleep(this.latencySeconds);
    const isLost = this.#outage.mode !== null;
    if (isLost) await sleep(timeoutSeconds);
    if (now() < client.frozenUntil) await sleep(client.frozenUntil - now());
    if (isLost) throw failure();
    return value;
  }
}
