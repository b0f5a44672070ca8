import { setImmediate as nextTurn } from "node:timers/promises";
import type { Drain, EventOccurrence, NodeHealth, RecoveryMemory } from "@ringrift/protocol";
import { noRecovery, type Repair } from "@ringrift/protocol/internal";
import type { WorkScheduler } from "@ringrift/scheduler/internal";
import { SchedulerInventory } from "@ringrift/scheduler/internal";
import { type RecoveryLimits, recoveryLimits } from "../core/recovery-limits.ts";
import type { RecoveryAlert } from "../core/shared-faults.ts";
import { LeaderRecovery } from "../leader-recovery.ts";
import { LeaderRepairs, type LeaderRepairsOptions } from "../repair/leader-repairs.ts";
import { LeaderValidations } from "../validation/leader-validations.ts";
import { findEmptyNode, startValidation } from "../validation/start-validation.ts";
import { lostGpu, type UnguardedNode } from "./node.test.kit.ts";
import { VirtualSlurm } from "./slurm.test.kit.ts";

const tickSeconds = 5;

interface Leader {
  readonly options: LeaderRepairsOptions;
  readonly validations: LeaderValidations;
  tick(): void;
}

/** A cluster in virtual time, with the real leader code between a simulated scheduler and simulated nodes. */
export class VirtualCluster<Node extends UnguardedNode> {
  readonly nodes: readonly [Node, ...Node[]];
  readonly slurm: VirtualSlurm;
  readonly events: EventOccurrence[] = [];
  /** Every state that a leader has published, oldest first. */
  readonly memories: RecoveryMemory[] = [noRecovery];
  mode: "advise" | "act" | "repair" = "repair";
  /** False: the leader has lost its lease, but has not been notified yet. */
  hasLease = true;
  isSettled = true;
  hasAlerts = true;
  otherAlerts: readonly RecoveryAlert[] = [];
  readonly serverHosts: Set<string> = new Set();
  readonly retired: Set<string> = new Set();
  /** Called before and after each of the leader's calls. It can kill a process, or throw to fail the call. */
  onCall: (call: string) => void = () => undefined;
  now = 1_800_000_000;
  readonly #limits: RecoveryLimits;
  #leader: Leader;
  #term = 0;

  /** A new leader acts at once by default, which leaves the most room for a repeated action. */
  constructor(NodeType: new (id: string) => Node, count: number = 1, limits: Partial<RecoveryLimits> = {}) {
    const others = Array.from({ length: count - 1 }, (_, index) => new NodeType(`gpu-${index + 2}`));
    this.nodes = [new NodeType("gpu-1"), ...others];
    this.slurm = new VirtualSlurm(
      this.nodes.map(({ id }) => id),
      () => this.now,
    );
    this.#limits = { ...recoveryLimits, newLeaderSeconds: 0, ...limits };
    this.#leader = this.#startLeader();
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
    for (const end = this.now + seconds; this.now < end && !isDone(); ) await this.tick(tickSeconds);
  }

  /** Advances time in one step. */
  async tick(seconds: number): Promise<void> {
    this.now += seconds;
    this.#leader.tick();
    await nextTurn();
  }

  #node(id: string): Node {
    return this.nodes.find((node) => node.id === id) ?? this.nodes[0];
  }

  #startLeader(): Leader {
    this.#term += 1;
    const term = this.#term;
    const call = async <Value>(name: string, action: () => Promise<Value>): Promise<Value> => {
      if (term === this.#term) this.onCall(name);
      if (term !== this.#term) return await new Promise(() => undefined);
      const value = await action();
      this.onCall(name);
      return term === this.#term ? value : await new Promise(() => undefined);
    };
    const nodes = (): NodeHealth[] => this.nodes.map((node) => node.health());
    const fleet = (): NodeHealth[] => nodes().filter(({ id }) => !this.retired.has(id));
    const adapters = [this.#scheduler(call)];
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
          (this.hasAlerts ? this.nodes : [])
            .map(
              ({ id }): RecoveryAlert => ({
                ...lostGpu,
                id: id.replace("-", "").padEnd(10, "x"),
                node: id,
                state: "firing",
              }),
            )
            .concat(this.otherAlerts),
        isSettled: () => this.isSettled,
        leaderView: () => ({ nodes: fleet() }),
      },
      inventory: new SchedulerInventory({
        adapters: () => adapters,
        agentIds: () => this.nodes.map(({ id }) => id),
        nowSeconds: () => this.now,
      }),
      send: (node, order) =>
        call(order.type, async () => {
          const answer = await this.#node(node).receive(order);
          // Like the report that announces the validation.
          if (order.type === "validate") this.#leader.validations.wake();
          return answer;
        }),
      limits: this.#limits,
      nowSeconds: () => this.now,
      wallSeconds: () => this.now,
      mayDrain: () => this.mode !== "advise",
      mayRepair: () => this.mode === "repair",
      rebootPostponement: () => null,
      hostsServer: ({ id }) => this.serverHosts.has(id),
      assertLeader: () => {
        if (!this.hasLease) throw new Error("This server is not the leader.");
      },
      log: () => undefined,
    };
    const recovery = new LeaderRecovery(options);
    const validations = new LeaderValidations({ ...options, nodes });
    const parts = [recovery, new LeaderRepairs(options, recovery), validations];
    recovery.lead(true);
    const busy = new Set<unknown>();
    return {
      options,
      validations,
      tick: () => {
        // Like the server's task runner, it never overlaps a task's runs.
        for (const part of parts.filter((each) => !busy.has(each))) {
          busy.add(part);
          void part
            .tick()
            .catch((error) => options.log("warn", String(error)))
            .then(() => busy.delete(part));
        }
      },
    };
  }

  #scheduler(call: <Value>(name: string, action: () => Promise<Value>) => Promise<Value>): WorkScheduler {
    const { slurm } = this;
    const withJobs = (drain: Drain): Drain => {
      const { hasJob } = this.#node(drain.node);
      return { ...drain, jobs: hasJob === null ? null : Number(hasJob) };
    };
    return {
      scheduler: "slurm",
      access: () => slurm.access(),
      drains: () => call("list", async () => (await slurm.drains()).map(withJobs)),
      look: (name) =>
        call("look", async () => {
          const found = await slurm.look(name);
          if (found === null) return null;
          const { drain, isDown } = found;
          return { ...found, drain: drain && withJobs(drain), isDown: isDown || !this.#node(name).isUp };
        }),
      drain: (node, order) => call("drain", () => slurm.drain(node, order)),
      reboot: ({ name }) => call("reboot", async () => this.#node(name).requestReboot()),
      undrain: (found) => call("undrain", () => slurm.undrain(found)),
    };
  }
}
