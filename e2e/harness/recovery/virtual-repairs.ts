import { setImmediate as nextTurn } from "node:timers/promises";
import { type Drain, type EventOccurrence, noRecovery, type RecoveryMemory } from "@ringrift/protocol";
import type { Repair } from "@ringrift/protocol/internal";
import { LeaderRecovery, type RecoveryLimits, recoveryLimits, type WorkScheduler } from "@ringrift/recovery";
import {
  findEmptyNode,
  LeaderRepairs,
  type LeaderRepairsOptions,
  LeaderValidations,
  startValidation,
} from "@ringrift/recovery/internal";
import { lostGpu, VirtualRepairNode } from "./virtual-repair-node.ts";
import { VirtualSlurm } from "./virtual-slurm.ts";

const tickSeconds = 5;

/** A cluster in virtual time, with the real leader and agent code between a simulated scheduler and simulated hosts. */
export class VirtualRepairs {
  readonly nodes: readonly [VirtualRepairNode, ...VirtualRepairNode[]];
  readonly slurm: VirtualSlurm;
  readonly events: EventOccurrence[] = [];
  /** Every state that a leader has published, oldest first. */
  readonly memories: RecoveryMemory[] = [noRecovery];
  mode: "act" | "repair" = "repair";
  /** Called before and after each of the leader's calls. It can kill a process, or throw to fail the call. */
  onCall: (call: string, phase: "before" | "after") => void = () => undefined;
  now = 1_800_000_000;
  readonly #limits: RecoveryLimits;
  readonly #timers = new Set<{ readonly at: number; readonly action: () => void }>();
  #leader: { readonly options: LeaderRepairsOptions; tick(): void };
  #term = 0;

  /** A new leader acts at once by default, which leaves the most room for a repeated action. */
  constructor(count: number = 1, limits: Partial<RecoveryLimits> = {}) {
    const time = { now: () => this.now, after: this.after.bind(this) };
    const others = Array.from(
      { length: count - 1 },
      (_, index) => new VirtualRepairNode(`gpu-${index + 2}`, time),
    );
    this.nodes = [new VirtualRepairNode("gpu-1", time), ...others];
    this.slurm = new VirtualSlurm(
      this.nodes.map(({ id }) => id),
      time.now,
    );
    this.#limits = { ...recoveryLimits, newLeaderSeconds: 0, ...limits };
    this.#leader = this.#startLeader();
  }

  after(seconds: number, action: () => void): void {
    this.#timers.add({ at: this.now + seconds, action });
  }

  repair(node: string = "gpu-1"): Repair | undefined {
    return this.memories.at(-1)?.repairs?.find((each) => each.node === node);
  }

  /** @param lostUpdates How many of its latest states never reached the next leader. */
  killLeader(lostUpdates: number = 0): void {
    this.memories.length = Math.max(1, this.memories.length - lostUpdates);
    this.#leader = this.#startLeader();
  }

  /** What `ringrift validate` does. */
  async validate(node: string = "gpu-1"): Promise<void> {
    const { options } = this.#leader;
    await startValidation(options, node, await findEmptyNode(options, node), "operator");
  }

  /** Advances time until the condition holds, or for this long. */
  async run(seconds: number, isDone: () => boolean = () => false): Promise<void> {
    for (const end = this.now + seconds; this.now < end && !isDone(); ) {
      this.now += tickSeconds;
      for (const timer of this.#timers)
        if (timer.at <= this.now && this.#timers.delete(timer)) timer.action();
      for (const node of this.nodes) node.tick();
      this.#leader.tick();
      await nextTurn();
    }
  }

  #node(id: string): VirtualRepairNode {
    return this.nodes.find((node) => node.id === id) ?? this.nodes[0];
  }

  #startLeader(): { readonly options: LeaderRepairsOptions; tick(): void } {
    this.#term += 1;
    const term = this.#term;
    const call = async <Value>(name: string, action: () => Promise<Value>): Promise<Value> => {
      if (term === this.#term) this.onCall(name, "before");
      if (term !== this.#term) return await new Promise(() => undefined);
      const value = await action();
      this.onCall(name, "after");
      return term === this.#term ? value : await new Promise(() => undefined);
    };
    const fleet = (): ReturnType<VirtualRepairNode["health"]>[] => this.nodes.map((node) => node.health());
    const options: LeaderRepairsOptions = {
      cluster: {
        recovery: () => this.memories.at(-1) ?? noRecovery,
        setRecovery: (memory, events) => {
          if (term !== this.#term) return;
          this.memories.push(memory);
          this.events.push(...events);
        },
        fleet,
        alerts: () =>
          this.nodes.map(({ id }) => ({
            ...lostGpu,
            id: id.replace("-", "").padEnd(10, "x"),
            node: id,
            state: "firing",
          })),
        isSettled: () => true,
        decided: () => ({ nodes: fleet() }),
      },
      schedulers: [this.#scheduler(call)],
      send: (node, order) => call(order.type, () => this.#node(node).receive(order)),
      limits: this.#limits,
      nowSeconds: () => this.now,
      wallSeconds: () => this.now,
      mayDrain: () => true,
      mayRepair: () => this.mode === "repair",
      hostsServer: () => false,
      assertLeader: () => undefined,
      log: () => undefined,
    };
    const recovery = new LeaderRecovery(options);
    const validations = new LeaderValidations({ ...options, nodes: fleet });
    const parts = [recovery, new LeaderRepairs(options), validations];
    recovery.lead(true);
    return {
      options,
      tick: () => {
        validations.wake();
        for (const part of parts) void part.tick();
      },
    };
  }

  #scheduler(call: <Value>(name: string, action: () => Promise<Value>) => Promise<Value>): WorkScheduler {
    const { slurm } = this;
    const withJobs = (drain: Drain): Drain => ({ ...drain, jobs: Number(this.#node(drain.node).hasJob) });
    return {
      scheduler: "slurm",
      access: () => slurm.access(),
      drains: () => call("list", async () => (await slurm.drains()).map(withJobs)),
      look: (name) =>
        call("look", async () => {
          const drain = (await slurm.look(name))?.drain ?? null;
          return { name, drain: drain && withJobs(drain), isDown: !this.#node(name).isUp };
        }),
      drain: (node, order) => call("drain", () => slurm.drain(node, order)),
      reboot: ({ name }) => call("reboot", async () => this.#node(name).requestReboot()),
      undrain: (found) =>
        call("undrain", async () => {
          const node = this.#node(found.name);
          if (node.isTesting) node.violations.push("returned during a test");
          if (this.mode === "repair" && !node.hasPassedThisBoot) node.violations.push("returned unvalidated");
          await slurm.undrain(found);
        }),
    };
  }
}
