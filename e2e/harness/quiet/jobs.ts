import { now, ScriptedLeader } from "@ringrift/health-server/test-kit";
import { quietMember } from "../cluster/quiet-mesh.ts";
import { type JobHabits, type Stop, signs } from "./job-habits.ts";
import { seededRandom } from "./seeded-random.ts";
import { lookSeconds, startSeconds, VirtualJob } from "./virtual-job.ts";

/** An agent reports a run at every third look, and at once when it goes on. */
const calmLooks = 3;

interface Told {
  /** With its severity. */
  readonly alert: string;
  /** After the last step. */
  readonly afterSeconds: number;
}

/** A training job with the cores of its agents. Its texts name it job 4711 on gpu-0 and gpu-1, whatever its real names. */
export class WatchedJob {
  readonly #id: string;
  readonly #leader: ScriptedLeader;
  readonly #job: VirtualJob;
  readonly #seenAlerts = new Set<string>();
  #looks = 0;
  #waiting: (() => void) | undefined;

  private constructor(id: string, leader: ScriptedLeader, { habits, seed = 1 }: JobScript<unknown>) {
    this.#id = id;
    this.#leader = leader;
    this.#job = new VirtualJob(id, habits, seededRandom(seed), now());
  }

  /**
   * Runs the scripts side by side in virtual time, each with a job on its own nodes. They share one production server,
   * because its ticks cost more than the jobs. The server reports at most 50 job faults at once.
   */
  static async runAll<Result>(scripts: readonly JobScript<Result>[]): Promise<Result[]> {
    const leader = new ScriptedLeader();
    const runs = scripts.map((script, index) => ({
      script,
      job: new WatchedJob(`${4711 + index}`, leader, script),
    }));
    const jobs = runs.map(({ job }) => job);
    const members = jobs.flatMap((job) => [0, 1].map((node) => quietMember(job.#nodeId(node), "agent")));
    try {
      // The nodes of a finished job stop reporting.
      const env = { RINGRIFT_REPORT_STALE: "86400" };
      await leader.start({ rules: "", env, schedulerAdapters: [], agents: () => members, mesh: {} });
      leader.elect();
      const results = Promise.all(runs.map(({ script, job }) => script.run(job)));
      // A failure is thrown below.
      results.catch(() => undefined);
      for (let active = jobs; active.length > 0; active = jobs.filter((job) => job.#waiting)) {
        for (const job of active) job.#looks += 1;
        // The agents do not sample at the same moment.
        for (const node of [0, 1] as const)
          await leader.step(lookSeconds / 2, () => {
            for (const job of active) job.#sample(node);
          });
        for (const job of active) job.#resume();
        // Each script runs until its next sample, or its end.
        await new Promise((resolve) => process.nextTick(resolve));
        for (const job of active) if (job.#waiting === undefined) job.#end();
      }
      return await results;
    } finally {
      await leader.stop();
    }
  }

  /** The headline of `ringrift job`, and the line below it. */
  get says(): string {
    const { title = "", more = [] } = this.#leader.overview.job(this.#id)?.headline ?? {};
    return this.#normalize([title, ...more.filter((text) => !text.startsWith("loss"))].join("; "));
  }

  /** @returns The alerts that fired in this time. */
  async run(seconds: number): Promise<readonly string[]> {
    const alerts: string[] = [];
    for (const end = now() + seconds; now() < end; ) alerts.push(...(await this.#nextSample()));
    return alerts;
  }

  /** Stops the job after its next step, and runs until the first alert or the end of the stop. */
  async stop(stop: Stop): Promise<Told | null> {
    this.#job.plan(stop);
    while (this.#job.stoppedAt === null) await this.#nextSample();
    const since = this.#job.stoppedAt;
    while (now() + lookSeconds < since + stop.seconds) {
      const [alert] = await this.#nextSample();
      if (alert !== undefined) return { alert, afterSeconds: now() - since };
    }
    return null;
  }

  /** Waits until each agent has sampled the job. @returns The alerts that fired meanwhile. */
  async #nextSample(): Promise<readonly string[]> {
    await new Promise<void>((resolve) => {
      this.#waiting = resolve;
    });
    const fresh = (this.#leader.overview.alerts() ?? []).filter(
      ({ id, state, subject }) =>
        state === "firing" && subject === `job:slurm:${this.#id}` && !this.#seenAlerts.has(id),
    );
    for (const { id } of fresh) this.#seenAlerts.add(id);
    return fresh.map(({ severity, summary }) => this.#normalize(`${severity}: ${summary}`));
  }

  #resume(): void {
    this.#waiting?.();
    this.#waiting = undefined;
  }

  #end(): void {
    for (const node of this.#job.nodes)
      this.#leader.report(this.#nodeId(node), { startedAt: startSeconds, runs: [] });
  }

  #sample(node: 0 | 1): void {
    if (!this.#job.nodes.includes(node)) return;
    const runs = this.#job.runsOn(node, now());
    const hasProgressed = runs.some(({ ranks }) =>
      ranks.some(({ progress }) => now() - (progress?.stepAt ?? 0) <= lookSeconds),
    );
    if (hasProgressed || this.#looks % calmLooks === 1)
      this.#leader.report(this.#nodeId(node), { startedAt: startSeconds, runs });
  }

  #nodeId(node: number): string {
    return `${this.#id}-gpu-${node}`;
  }

  #normalize(text: string): string {
    return text.replaceAll(`${this.#id}-`, "").replaceAll(`job ${this.#id}`, "job 4711");
  }
}

export interface JobScript<Result> {
  readonly habits: JobHabits;
  readonly seed?: number;
  /** It may await only the job's methods. */
  run(job: WatchedJob): Promise<Result>;
}

/** What a rank may be doing for 10 minutes, and what people must be told then. */
interface Witnessed {
  readonly stop: Omit<Stop, "seconds">;
  readonly says: RegExp;
  /** Its alert; none where missing. */
  readonly alert?: string;
  readonly habits?: Partial<JobHabits>;
}

const { spins, blocks, computes, sleeps } = signs;
const atWork = (why: string): RegExp =>
  new RegExp(`^Busy, no step completed for .*; rank \\d on gpu-\\d ${why}`);
const stuck = (who: string): Pick<Witnessed, "says" | "alert"> => ({
  says: /^Stuck for /,
  alert: `critical: job 4711 is stuck: ${who}`,
});

/** The rows of the table in docs/internals/decisions/0025. */
export const witnessed: Readonly<Record<string, Witnessed>> = {
  "all ranks evaluate": { stop: { does: signs.evaluates }, says: atWork("is computing on its GPU") },
  "all ranks evaluate at full load": {
    stop: { does: signs.generates },
    says: atWork("is computing on its GPU"),
  },
  "a single rank computes metrics": {
    stop: { does: computes },
    habits: { ranks: 1 },
    says: atWork("is computing on the CPU$"),
  },
  "one rank computes metrics and the others spin": {
    stop: { does: computes, others: spins },
    says: /rank 3 on gpu-1 is computing on the CPU; 3 GPUs show full utilization at low power/,
  },
  "one rank computes metrics and the others block": {
    stop: { does: computes, others: blocks },
    says: atWork("is computing on the CPU;"),
  },
  "one rank saves": { stop: { does: signs.saves, others: spins }, says: atWork("is performing file I/O") },
  "all ranks spin in NCCL": { stop: { does: spins }, ...stuck("no stalled rank identified") },
  "all ranks block in NCCL": { stop: { does: blocks }, ...stuck("no stalled rank identified") },
  "one rank hangs and the others spin": {
    stop: { does: sleeps, others: spins },
    ...stuck("rank 3 on gpu-1 has an idle GPU"),
  },
  "a small model hangs in NCCL": {
    habits: { trains: { cpu: 1, load: 1, watts: 150, memoryUse: 0.2 } },
    stop: { does: { ...spins, memoryUse: 0 } },
    ...stuck("no stalled rank identified"),
  },
  "one rank hangs in its loader": {
    stop: { phase: "data", does: sleeps, others: spins },
    ...stuck("rank 3 on gpu-1 is blocked in the data loader"),
  },
  "one rank waits for a worker that works": {
    stop: { phase: "data", does: signs.waitsForWorker, others: spins },
    says: atWork("has busy child processes"),
  },
  "a loader is in an endless loop": {
    stop: { phase: "data", does: computes, others: spins },
    ...stuck("rank 3 on gpu-1 is blocked in the data loader"),
  },
  "a notebook waits for its user": {
    habits: { ranks: 1, isNotebook: true },
    stop: { does: sleeps },
    says: /^Idle for /,
  },
};

/** Trains for some time, then stops as the row says. It returns the seconds until its alert, or what is wrong. */
export function playBack(
  { stop, says, alert, habits }: Witnessed,
  trainedSeconds: number,
): JobScript<number | string> {
  return {
    habits: { step: 1, stops: [], ...habits },
    run: async (job) => {
      const before = await job.run(trainedSeconds);
      if (before.length > 0 || !job.says.startsWith("Step ")) return `while it trains: ${job.says}`;
      const told = await job.stop({ ...stop, seconds: 600 });
      return told?.alert === alert && says.test(job.says)
        ? (told?.afterSeconds ?? 0)
        : `${told?.alert}: ${job.says}`;
    },
  };
}
