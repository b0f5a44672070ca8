import type { NodeRank, OpenFault } from "@ringrift/protocol";
import type { RankResources } from "@ringrift/protocol/internal";
import { jobProblem } from "../job-faults.ts";
import { type RunNode, type RunningJob, runningJobs } from "../running-jobs.ts";
import { logAt, now, rankAt } from "../runs/rank.test.kit.ts";
import { JobSpeeds } from "./job-speeds.ts";

/** Seconds per step, by rank. */
export interface Pace {
  readonly step?: number;
  readonly loader?: readonly number[];
  readonly cpuWait?: readonly number[];
  readonly cpuQuota?: readonly number[];
  readonly clock?: readonly number[];
  readonly throttle?: RankResources["throttle"];
  readonly pause?: "marked" | "withoutGradients";
}

const reportSeconds = 15;

/** Four ranks on two nodes, and the server that measures them. */
export class PacedJob {
  speeds: JobSpeeds = new JobSpeeds(60);
  now: number = now;
  startedAt: number = now;
  isFromLog = false;
  world: number | null = 4;
  /** The server reads this node's reports one interval after the other node's. */
  lateNode: number | null = null;
  faults: (OpenFault & { readonly node: string; readonly at: number })[] = [];
  /** Each change of the alert's cause; empty for no alert. */
  readonly alerts: string[] = [];
  #pace: Pace = {};
  #nodes: readonly RunNode[] = [];
  #previousNodes: readonly RunNode[] = [];
  #step = 10;
  #pausedUntil: number | null = null;
  readonly #totals = [0, 1, 2, 3].map(() => ({ loader: 0, cpuWait: 0, cpuQuota: 0 }));

  constructor(fields: Partial<Pick<PacedJob, "isFromLog" | "world" | "lateNode">> = {}) {
    Object.assign(this, fields);
    this.#record();
  }

  train(minutes: number, pace: Pace = {}): this {
    const steps = reportSeconds / (pace.step ?? 1);
    this.#pace = pace;
    for (let report = 0; report < (minutes * 60) / reportSeconds; report++) {
      this.now += reportSeconds;
      this.#step += steps;
      if (pace.pause === "marked") this.#pausedUntil = this.now - 1;
      for (const [rank, totals] of this.#totals.entries())
        for (const signal of ["loader", "cpuWait", "cpuQuota"] as const)
          totals[signal] += steps * (pace[signal]?.[rank] ?? 0);
      this.#record();
    }
    return this;
  }

  get job(): RunningJob {
    return Array.from(this.#jobs(), ([key, job]) => this.speeds.addTo(key, job, this.now))[0] as RunningJob;
  }

  #record(): void {
    [this.#previousNodes, this.#nodes] = [this.#nodes, this.#reports()];
    const faultsOf = (node: string): OpenFault[] =>
      this.faults
        .filter((fault) => fault.node === node)
        .map((fault) => ({ ...fault, ageSeconds: this.now - fault.at }));
    this.speeds.record(this.#jobs(), faultsOf, this.now);
    const alert = jobProblem(this.job, this.now)?.summary.split(": ")[1] ?? "";
    if (alert !== (this.alerts.at(-1) ?? "")) this.alerts.push(alert);
  }

  #jobs(): ReadonlyMap<string, RunningJob> {
    const nodes = this.#reports().map(
      (node, at) => (at === this.lateNode && this.#previousNodes[at]) || node,
    );
    return runningJobs(nodes, this.now);
  }

  #reports(): readonly RunNode[] {
    const log = logAt({
      step: this.#step,
      advanced: this.#step,
      stepAt: this.now,
      pausedUntil: this.#pausedUntil,
    });
    return [0, 1].map(
      (node): RunNode => ({
        ...{ id: `gpu-${node}`, role: "agent", retired: null, gpus: [] },
        runs: [
          {
            ...{ kind: "container", id: "7", name: "", user: "ann", command: "" },
            ...{ seenAt: this.now, startedAt: this.startedAt, world: this.world },
            ranks: [this.#rank(2 * node), this.#rank(2 * node + 1)],
            ...(this.isFromLog && node === 0 && { log }),
          },
        ],
      }),
    );
  }

  #rank(rank: number): NodeRank {
    const { loader, cpuWait, cpuQuota } = this.#totals[rank] ?? {};
    const { clock, throttle, pause } = this.#pace;
    const progress = {
      ...{
        step: this.#step,
        stepAt: this.now,
        phaseAt: this.now,
        pausedUntil: rank === 3 ? this.#pausedUntil : null,
      },
      loaderSeconds: pause === "withoutGradients" ? null : loader,
    };
    return rankAt(rank, {
      gpu: `bus${rank}`,
      progress: this.isFromLog ? null : progress,
      resources: {
        cpuWaitSeconds: cpuWait,
        cpuQuotaSeconds: cpuQuota,
        smClockMhz: clock?.[rank] ?? 1800,
        throttle,
      },
    });
  }
}
