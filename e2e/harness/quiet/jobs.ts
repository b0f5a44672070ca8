import { EventLog, MemoryStore } from "@ringrift/history";
import { createOverview, type Overview } from "@ringrift/overview";
import { HealthThresholds } from "@ringrift/protocol";
import { quietMember, quietMesh } from "../cluster/quiet-mesh.ts";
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

/** A training in virtual time, with the cores of its agents and a leader. */
export class WatchedJob {
  #now = startSeconds;
  #looks = 0;
  readonly #job: VirtualJob;
  readonly #leader = createLeader(() => this.#now);
  readonly #told = new Set<string>();

  constructor(habits: JobHabits, seed = 1) {
    this.#job = new VirtualJob(habits, seededRandom(seed), this.#now);
  }

  /** The headline of `ringrift job`, and the line below it. */
  get says(): string {
    const { title = "", more = [] } = this.#leader.job("4711")?.headline ?? {};
    return [title, ...more.filter((text) => !text.startsWith("loss"))].join("; ");
  }

  /** @returns The alerts of this time. */
  run(seconds: number): readonly string[] {
    const alerts: string[] = [];
    for (const end = this.#now + seconds; this.#now < end; ) alerts.push(...this.#look());
    return alerts;
  }

  /** Lets the job stop after its next step, and watches until the first alert or the end of the stop. */
  stop(stop: Stop): Told | null {
    this.#job.plan(stop);
    while (this.#job.stoppedAt === null) this.#look();
    const since = this.#job.stoppedAt;
    while (this.#now + lookSeconds < since + stop.seconds) {
      const [alert] = this.#look();
      if (alert !== undefined) return { alert, afterSeconds: this.#now - since };
    }
    return null;
  }

  /** The agents do not look at the same moment. */
  #look(): readonly string[] {
    this.#looks += 1;
    for (const node of this.#job.nodes) {
      this.#now += lookSeconds / this.#job.nodes.length;
      const runs = this.#job.runsOn(node, this.#now);
      const goesOn = runs.some(({ ranks }) =>
        ranks.some(({ progress }) => this.#now - (progress?.stepAt ?? 0) <= lookSeconds),
      );
      if (goesOn || this.#looks % calmLooks === 1)
        this.#leader.applyReport(`gpu-${node}`, {
          full: this.#looks === 1,
          seq: this.#looks,
          sentAt: this.#now,
          version: "1",
          startedAt: startSeconds,
          checks: [],
          state: "healthy",
          runs,
        });
      this.#leader.tick();
    }
    const fresh = (this.#leader.alerts() ?? []).filter(
      ({ id, state, subject }) => state === "firing" && subject.startsWith("job:") && !this.#told.has(id),
    );
    for (const { id } of fresh) this.#told.add(id);
    return fresh.map(({ severity, summary }) => `${severity}: ${summary}`);
  }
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

/** Trains for some time, then stops as the row says. @returns The seconds until its alert, or what is wrong. */
export function playBack({ stop, says, alert, habits }: Witnessed, trainedSeconds: number): number | string {
  const job = new WatchedJob({ step: 1, stops: [], ...habits });
  const before = job.run(trainedSeconds);
  if (before.length > 0 || !job.says.startsWith("Step ")) return `while it trains: ${job.says}`;
  const told = job.stop({ ...stop, seconds: 600 });
  return told?.alert === alert && says.test(job.says)
    ? (told?.afterSeconds ?? 0)
    : `${told?.alert}: ${job.says}`;
}

function createLeader(now: () => number): Overview {
  const members = [
    quietMember("server-1", "server"),
    ...[0, 1].map((node) => quietMember(`gpu-${node}`, "agent")),
  ];
  return createOverview({
    identity: {
      id: "server-1",
      role: "server",
      version: "1",
      startedAtSeconds: now() - 3600,
      clusterId: "c",
      elector: "standalone",
    },
    mesh: () => quietMesh({ leaderId: "server-1", isLeader: true, members }),
    expectedNodes: 2,
    thresholds: HealthThresholds,
    eventLog: new EventLog({ emitter: "server-1", start: 1, store: new MemoryStore(), wallSeconds: now }),
    nowSeconds: now,
  });
}
