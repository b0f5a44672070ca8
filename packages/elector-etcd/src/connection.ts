// core: pure
import type { ElectorView } from "@ringrift/mesh";
import { defaultEtcdTiming, leaseMs } from "./core/etcd-timing.ts";
import type { EtcdError } from "./elector-error.ts";

/** Tracks whether etcd is reachable and since when. Instants are monotonic milliseconds. */
export class Connection {
  readonly #endpoints: readonly string[];
  #changedAt: number;
  #answeredAt: number | null = null;
  /** Null if the latest request succeeded. */
  failure: EtcdError | null = null;

  constructor(endpoints: readonly string[], now: number) {
    this.#endpoints = endpoints;
    this.#changedAt = now;
  }

  /** A quorum of etcd members answered the request that was sent at `sentAt`. */
  answered(sentAt: number, now: number): void {
    if (!this.#isReachable(now)) this.#changedAt = now;
    this.#answeredAt = Math.max(sentAt, this.#answeredAt ?? sentAt);
  }

  view(now: number): NonNullable<ElectorView["etcd"]> {
    const reachable = this.#isReachable(now);
    const since = reachable ? this.#changedAt : (this.#answeredAt ?? this.#changedAt);
    const failure = reachable ? null : this.failure;
    return {
      endpoints: this.#endpoints,
      reachable,
      forSeconds: (now - since) / 1000,
      problem: failure && {
        code: failure.code,
        summary: failure.message.replace(/\.$/, ""),
        action: failure.nextStep ?? "",
      },
    };
  }

  #isReachable(now: number): boolean {
    return this.#answeredAt !== null && now < this.#answeredAt + leaseMs(defaultEtcdTiming.ttlMs);
  }
}
