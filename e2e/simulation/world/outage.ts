import { now } from "@ringrift/health-server/test-kit";

/** `refuses` fails at once. `timesOut` applies the request, but the response is lost. */
export type OutageMode = "refuses" | "timesOut";

/** The availability of an external service. */
export class ServiceOutage {
  /** When the latest outage ends. */
  until = 0;
  readonly periods: { readonly since: number; until: number }[] = [];
  #mode: OutageMode = "refuses";

  begin(mode: OutageMode, seconds: number): void {
    const since = (this.mode === null ? undefined : this.periods.pop()?.since) ?? now();
    this.#mode = mode;
    this.until = Math.max(this.until, now() + seconds);
    this.periods.push({ since, until: this.until });
  }

  get mode(): OutageMode | null {
    return now() < this.until ? this.#mode : null;
  }
}
