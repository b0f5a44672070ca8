import { now, ScriptedLeader } from "@ringrift/health-server/test-kit";
import { type Drain, type LeaderView, RingRiftError } from "@ringrift/protocol";
import { noRecovery, type Repair } from "@ringrift/protocol/internal";
import type { RecoveryLimits, WorkScheduler } from "@ringrift/recovery";
import { recoveryLimits } from "@ringrift/recovery/internal";
import { VirtualSlurm } from "@ringrift/recovery/test-kit";
import { VirtualRepairNode } from "./virtual-repair-node.ts";

type Call = <Value>(name: string, action: () => Promise<Value>) => Promise<Value>;

/** Steps are longer while nothing changes, but shorter than a validation's lease. */
const [shortStepSeconds, longStepSeconds] = [5, 90];

/** A production server between a simulated Slurm and nodes that run the real maintenance code. Time is virtual until `stop`. */
export class VirtualRepairs {
  readonly leader: ScriptedLeader = new ScriptedLeader();
  readonly nodes: readonly [VirtualRepairNode, ...VirtualRepairNode[]];
  readonly slurm: VirtualSlurm;
  /** Called before and after each of the leader's calls. It can kill a process, delay the call, or throw to fail it. */
  onCall: (call: string, phase: "before" | "after") => unknown = () => undefined;
  readonly #limits: RecoveryLimits;
  readonly #timers = new Set<{ readonly at: number; readonly action: () => void }>();
  /** The last view of each recovery state, oldest first. */
  readonly #views: LeaderView[] = [];
  #rules = rulesFor("repair");
  #process: object | null = null;
  #changedAt = 0;

  /** A new leader acts at once by default, which leaves the most room for a repeated action. */
  constructor(count: number = 1, limits: Partial<RecoveryLimits> = {}) {
    const create = (number: number) => new VirtualRepairNode(`gpu-${number}`, this.after.bind(this));
    this.nodes = [create(1), ...Array.from({ length: count - 1 }, (_, index) => create(index + 2))];
    this.slurm = new VirtualSlurm(
      this.nodes.map(({ id }) => id),
      now,
    );
    this.#limits = { ...recoveryLimits, newLeaderSeconds: 0, ...limits };
  }

  setPolicy(policy: "advise" | "act" | "repair"): void {
    this.#rules = rulesFor(policy);
    if (this.#process !== null) this.leader.server.loadRules(this.#rules);
  }

  after(seconds: number, action: () => void): void {
    this.#timers.add({ at: now() + seconds, action });
  }

  repair(node: string = "gpu-1"): Repair | undefined {
    return this.#views.at(-1)?.recovery?.repairs?.find((each) => each.node === node);
  }

  /**
   * @param lostUpdates How many of its latest recovery states never reached the next leader.
   * @param losesAlerts Whether the alert changes of that period are lost too.
   */
  killLeader(lostUpdates: number = 0, losesAlerts: boolean = true): void {
    const latest = this.#views.at(-1);
    this.#views.length = Math.max(0, this.#views.length - lostUpdates);
    if (latest !== undefined && !losesAlerts)
      this.#replicate({ ...latest, recovery: this.#views.at(-1)?.recovery ?? noRecovery });
    this.#process = null;
  }

  /** What `ringrift validate` does. */
  async validate(node: string = "gpu-1"): Promise<void> {
    await this.#ensureLeader();
    const response = await this.leader.server.request("POST", `/v1/nodes/${node}/validate`);
    if (!response.ok) throw new RingRiftError("Refused.", (await response.json()) as { code: string });
  }

  /** Advances time until the condition holds, or for this long. */
  async run(seconds: number, isDone: () => boolean = () => false): Promise<void> {
    this.#changedAt = now();
    for (const end = now() + seconds; now() < end && !isDone(); ) {
      await this.#ensureLeader();
      const nextAt = Math.min(end, ...[...this.#timers].map(({ at }) => at));
      const idleSeconds = now() - this.#changedAt;
      const step = Math.ceil(Math.min(longStepSeconds, seconds / 10, 4 * idleSeconds, nextAt - now()));
      await this.leader.step(Math.max(shortStepSeconds, step), () => this.#tickNodes());
    }
  }

  stop(): Promise<void> {
    this.#process = null;
    return this.leader.stop();
  }

  #tickNodes(): void {
    for (const timer of this.#timers) {
      if (timer.at > now()) continue;
      this.#timers.delete(timer);
      this.#changedAt = now();
      timer.action();
    }
    for (const node of this.nodes) {
      node.tick();
      this.#report(node);
    }
  }

  #report(node: VirtualRepairNode): void {
    if (node.member().link === "alive") this.leader.report(node.id, node.report());
  }

  #node(id: string): VirtualRepairNode {
    return this.nodes.find((node) => node.id === id) ?? this.nodes[0];
  }

  async #ensureLeader(): Promise<void> {
    if (this.#process !== null) return;
    const process = {};
    this.#process = process;
    const isRunning = (): boolean => this.#process === process;
    const call: Call = async (name, action) => {
      if (isRunning()) await this.onCall(name, "before");
      if (!isRunning()) return await new Promise(() => undefined);
      const value = await action();
      if (isRunning()) await this.onCall(name, "after");
      return isRunning() ? value : await new Promise(() => undefined);
    };
    await this.leader.start({
      rules: this.#rules,
      limits: this.#limits,
      view: this.#views.at(-1),
      schedulerAdapters: [this.#scheduler(call)],
      agents: () => this.nodes.map((node) => node.member()),
      mesh: {
        publishView: (view) => isRunning() && this.#replicate(view),
        ask: (id, request) => {
          if (request.type !== "maintenance") throw new Error(`Unexpected request: ${request.type}`);
          const node = this.#node(id);
          return call(request.order.type, () =>
            node.receive(request.order).finally(() => this.#report(node)),
          );
        },
      },
    });
    for (const node of this.nodes) this.#report(node);
    this.leader.elect();
    this.#changedAt = now();
  }

  #replicate(view: LeaderView): void {
    if (view.recovery === this.#views.at(-1)?.recovery) this.#views.pop();
    else this.#changedAt = now();
    this.#views.push(view);
  }

  #scheduler(call: Call): WorkScheduler {
    const { slurm } = this;
    const withJobs = (drain: Drain): Drain => ({ ...drain, jobs: Number(this.#node(drain.node).hasJob) });
    return {
      scheduler: "slurm",
      access: () => slurm.access(),
      drains: () => call("list", async () => (await slurm.drains()).map(withJobs)),
      look: (name) =>
        call("look", async () => {
          const drain = (await slurm.look(name))?.drain;
          return { name, drain: drain ? withJobs(drain) : null, isDown: !this.#node(name).isUp };
        }),
      drain: (node, order) => call("drain", () => slurm.drain(node, order)),
      reboot: ({ name }) => call("reboot", async () => this.#node(name).requestReboot()),
      undrain: (node) =>
        call("undrain", async () => {
          this.#node(node.name).onUndrain(this.#rules === rulesFor("repair"));
          await slurm.undrain(node);
        }),
    };
  }
}

function rulesFor(policy: string): string {
  return `faults:\n  gpu_lost: { recovery: ${policy} }\n`;
}
