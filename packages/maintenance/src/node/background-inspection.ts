import type { HostInspection } from "../host-actions.ts";
import type { MaintenancePorts } from "./maintenance-record.ts";

/** Servers wait only 10 s for most responses. */
const waitSeconds = 5;
/** The leader repeats an order after 10 s. */
const maxAgeSeconds = 30;

/** An inspection of the host, which on an overloaded node outlasts the order that started it. */
export class BackgroundInspection {
  readonly result: Promise<HostInspection>;
  readonly #nowSeconds: () => number;
  readonly #startedAt: number;
  readonly #wait = Promise.withResolvers<void>();
  #finishedAt: number | null = null;

  constructor({ host, nowSeconds }: Pick<MaintenancePorts, "host" | "nowSeconds">) {
    this.#nowSeconds = nowSeconds;
    this.#startedAt = nowSeconds();
    this.result = host.inspect();
    const finish = (): void => {
      this.#finishedAt = nowSeconds();
      this.#wait.resolve();
    };
    this.result.then(finish, finish);
  }

  /** Waits only as long as a response may take. */
  async finishesInTime(): Promise<boolean> {
    await this.#wait.promise;
    return this.#finishedAt !== null;
  }

  isStale(): boolean {
    return this.#finishedAt !== null && this.#nowSeconds() - this.#finishedAt > maxAgeSeconds;
  }

  tick(): void {
    if (this.#nowSeconds() - this.#startedAt >= waitSeconds) this.#wait.resolve();
  }
}
