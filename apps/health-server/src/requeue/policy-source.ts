import type { RequeuePolicy } from "@ringrift/protocol/internal";
import type { AlertRules } from "@ringrift/rules/internal";
import type { SchedulerReader } from "@ringrift/scheduler/internal";

const checkSeconds = { granted: 600, denied: 20, warned: 60 } as const;
export const noSlurm = "This server has no access to Slurm.";

/** Combines this server's restart settings with what Slurm and the other servers allow. */
export class PolicySource {
  readonly #rules: () => AlertRules;
  #problem: string | undefined;
  #warnings: readonly string[] = [];
  #checkAt = Number.NEGATIVE_INFINITY;

  constructor(rules: () => AlertRules) {
    this.#rules = rules;
  }

  mode(): RequeuePolicy["mode"] {
    return this.#rules().requeue ?? "off";
  }

  current(): RequeuePolicy {
    const { requeue: mode = "off", requeueLimit: limit, requeueReservations = false } = this.#rules();
    if (mode === "off") return { mode };
    const problem = this.#problem;
    return {
      mode,
      ...(problem !== undefined && { problem }),
      ...(limit !== undefined && { limit }),
      ...(requeueReservations && { reservations: true }),
      ...(this.#warnings.length > 0 && { warnings: this.#warnings }),
    };
  }

  /** Reads the server's permissions and Slurm's settings, if that is due. */
  async check(slurm: SchedulerReader | undefined, now: number): Promise<void> {
    if (now < this.#checkAt) return;
    const access = await slurm?.access();
    this.#problem = access == null ? noSlurm : (access.problem ?? undefined);
    const found = this.#problem === undefined ? await slurm?.restartWarnings?.().catch(() => null) : null;
    if (found !== null) this.#warnings = (found ?? []).map(({ problem }) => problem);
    const state = found === null ? "denied" : this.#warnings.length > 0 ? "warned" : "granted";
    this.#checkAt = now + checkSeconds[state];
  }

  expire(): void {
    this.#checkAt = Number.NEGATIVE_INFINITY;
  }
}
