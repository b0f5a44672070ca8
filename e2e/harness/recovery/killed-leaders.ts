import { createFault, type NodeHealth, noRecovery, type RecoveryMemory } from "@ringrift/protocol";
import { LeaderRecovery, recoveryLimits, type WorkScheduler } from "@ringrift/recovery";
import { VirtualSlurm } from "@ringrift/recovery/test-kit";
import { seededRandom } from "../quiet/seeded-random.ts";

/** What became of one lost GPU after another, while leaders were killed. */
export interface KilledLeaders {
  readonly killed: number;
  /** Drains and undrains of a node that had been done already. */
  readonly twice: readonly string[];
  /** Nodes that kept their jobs though a GPU was lost, or got none though they were repaired. */
  readonly forgotten: readonly string[];
}

const startSeconds = 1_800_000_000;
const tickSeconds = 10;
/** Long enough for many new leaders that are killed one after the other. */
const mostTicks = 2000;
const spareNodes = 20;

/**
 * Lets a GPU of one node after the other get lost and be repaired. Meanwhile leaders are killed, each in the middle of a call to the job
 * scheduler or of its message to the other servers. Time is virtual.
 */
export async function killLeaders(count: number, seed: number): Promise<KilledLeaders> {
  const run = new Killing(count, seed);
  return await run.run();
}

class Killing {
  readonly #random: () => number;
  readonly #nodes: string[];
  readonly #slurm: VirtualSlurm;
  readonly #count: number;
  #now = startSeconds;
  #killed = 0;
  #sick: { readonly node: string; readonly since: number } | null = null;
  /** What the other servers have heard. */
  #shared: RecoveryMemory = noRecovery;
  #leader: LeaderRecovery;
  #isDead = false;
  /** Calls until the leader is killed. */
  #callsLeft: number;

  constructor(count: number, seed: number) {
    this.#count = count;
    this.#random = seededRandom(seed);
    this.#nodes = Array.from({ length: count + spareNodes }, (_, index) => `gpu-${index}`);
    this.#slurm = new VirtualSlurm(this.#nodes, () => this.#now);
    this.#callsLeft = this.#nextKill();
    this.#leader = this.#start();
  }

  async run(): Promise<KilledLeaders> {
    const forgotten: string[] = [];
    for (const node of this.#nodes) {
      if (this.#killed >= this.#count) break;
      this.#sick = { node, since: this.#now };
      if (!(await this.#until(() => this.#slurm.isDrained(node)))) forgotten.push(`${node} was not drained`);
      this.#sick = null;
      if (!(await this.#until(() => !this.#slurm.isDrained(node)))) forgotten.push(`${node} stayed drained`);
      // Six an hour are accepted.
      await this.#pass(60);
    }
    const acts = this.#slurm.calls.filter(({ act }) => act === "drain" || act === "undrain");
    const seen = new Set<string>();
    const twice = acts.flatMap(({ act, node }) => {
      const name = `${act} ${node}`;
      if (seen.has(name)) return [name];
      seen.add(name);
      return [];
    });
    return { killed: this.#killed, twice, forgotten };
  }

  async #until(isSo: () => boolean): Promise<boolean> {
    for (let tick = 0; tick < mostTicks && !isSo(); tick += 1) await this.#pass(1);
    return isSo();
  }

  async #pass(ticks: number): Promise<void> {
    for (let tick = 0; tick < ticks; tick += 1) {
      this.#now += tickSeconds;
      void this.#leader.tick();
      // All that needs no other answer happens within a few turns.
      for (let turn = 0; turn < 50; turn += 1) await null;
      if (!this.#isDead) continue;
      this.#killed += 1;
      this.#callsLeft = this.#nextKill();
      this.#leader = this.#start();
    }
  }

  /** Looks at the job scheduler are many, and acts few. */
  #nextKill(): number {
    return Math.floor(this.#random() * 12);
  }

  #start(): LeaderRecovery {
    this.#isDead = false;
    let own = this.#shared;
    let isOver = false;
    const now = (): number => this.#now;
    const end = (): Promise<never> => {
      isOver = true;
      this.#isDead = true;
      return new Promise(() => undefined);
    };
    /** A call of a leader that is killed may have been carried out or not. */
    const mortal =
      <Arguments extends unknown[], Value>(call: (...args: Arguments) => Promise<Value>, weight: number) =>
      async (...args: Arguments): Promise<Value> => {
        if (isOver) return await end();
        this.#callsLeft -= weight;
        if (this.#callsLeft > 0 || this.#isEnough()) return await call(...args);
        if (this.#random() < 0.5) await call(...args);
        return await end();
      };
    const slurm = this.#slurm;
    const scheduler: WorkScheduler = {
      scheduler: "slurm",
      access: () => slurm.access(),
      drains: mortal(() => slurm.drains(), 0),
      look: mortal((node) => slurm.look(node), 4),
      drain: mortal((node, order) => slurm.drain(node, order), 4),
      undrain: mortal((node) => slurm.undrain(node), 4),
    };
    const leader = new LeaderRecovery({
      cluster: {
        recovery: () => own,
        setRecovery: (memory) => {
          own = memory;
          // The last message of a killed leader may not arrive.
          if (!isOver && (this.#callsLeft > 0 || this.#random() < 0.5)) this.#shared = memory;
        },
        fleet: () => this.#fleet(),
        alerts: () =>
          this.#sick === null
            ? []
            : [
                {
                  id: idOf(this.#sick.node),
                  node: this.#sick.node,
                  kind: "gpu_lost",
                  subject,
                  state: "firing",
                },
              ],
        isSettled: () => true,
        decided: () => ({ nodes: this.#fleet() }),
      },
      schedulers: [scheduler],
      limits: recoveryLimits,
      nowSeconds: now,
      wallSeconds: now,
      mayDrain: () => true,
      assertLeader: () => undefined,
      log: () => undefined,
    });
    leader.lead(true);
    return leader;
  }

  #isEnough(): boolean {
    return this.#killed >= this.#count;
  }

  #fleet(): readonly NodeHealth[] {
    return this.#nodes.map((id) => {
      const sick = this.#sick?.node === id ? this.#sick : null;
      const faults =
        sick === null ? [] : [{ ...lostGpu, signs: 2, ageSeconds: Math.round(this.#now - sick.since) }];
      const state = sick === null ? "healthy" : "unhealthy";
      return {
        id,
        link: "alive",
        state,
        faults,
        pendingChecks: [],
        jobs: [],
        endedJobs: [],
      } as unknown as NodeHealth;
    });
  }
}

const subject = "gpu:0000:3b:00.0";
const lostGpu = createFault("gpu_lost", subject, "GPU 5 fell off the bus (Xid 79)");

/** Ten letters and digits, as an alert's. */
function idOf(node: string): string {
  return node.replace("-", "").padEnd(10, "x");
}
