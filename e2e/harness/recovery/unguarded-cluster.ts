import { now, ScriptedLeader } from "@ringrift/health-server/test-kit";
import { type LeaderView, RingRiftError } from "@ringrift/protocol";
import type { Repair } from "@ringrift/protocol/internal";
import type { RecoveryLimits, WorkScheduler } from "@ringrift/recovery";
import { recoveryLimits } from "@ringrift/recovery/internal";
import { UnguardedNode, VirtualSlurm } from "@ringrift/recovery/test-kit";
import { expect, onTestFinished } from "vitest";
import { quietMember } from "../cluster/quiet-mesh.ts";

export type Change = (node: UnguardedNode, cluster: UnguardedCluster) => unknown;
type Policy = "advise" | "act" | "repair";

export const otherAlert = "otherxxxxx";
/** The interval of the leader's recovery tasks. */
export const taskSeconds = 2;

/**
 * A production server between a simulated Slurm and nodes that accept every order, so that no check of the agent hides a
 * missing check of the leader. Time is virtual until the test ends.
 */
export class UnguardedCluster {
  readonly leader: ScriptedLeader = new ScriptedLeader();
  readonly nodes: readonly [UnguardedNode, ...UnguardedNode[]];
  readonly slurm: VirtualSlurm;
  /** False: the leader has lost its lease, but has not been notified yet. */
  hasLease = true;
  /** Called before and after each of the leader's calls. It can change a node, or throw to fail the call. */
  onCall: (call: string) => unknown = () => undefined;
  /** The view that the next leader starts from. */
  view: LeaderView | undefined;
  readonly #limits: RecoveryLimits;
  readonly #reported = new Map<string, ReturnType<UnguardedNode["health"]>>();

  /** A new leader acts at once, which leaves the most room for a repeated action. */
  constructor([first, ...peers]: readonly [string, ...string[]], limits: Partial<RecoveryLimits> = {}) {
    this.nodes = [new UnguardedNode(first), ...peers.map((id) => new UnguardedNode(id))];
    this.slurm = new VirtualSlurm([first, ...peers], now, (id) => this.#node(id));
    this.#limits = { ...recoveryLimits, newLeaderSeconds: 0, ...limits };
    onTestFinished(() => this.leader.stop());
  }

  repair(node: string = "gpu-1"): Repair | undefined {
    return this.leader.overview.recovery().repairs?.find((each) => each.node === node);
  }

  stage(node?: string): string {
    const last = this.repair(node)?.steps.at(-1);
    return last === undefined ? "healthy" : `${last.step} ${last.state}`;
  }

  setPolicy(policy: Policy): void {
    this.leader.server.loadRules(rulesFor(policy));
  }

  /** Makes one of the leader's calls fail. @returns the number of attempts so far */
  failCall(name: string, code: string): () => number {
    let attempts = 0;
    this.onCall = (call) => {
      if (call !== name) return;
      attempts += 1;
      throw new RingRiftError("Simulated failure.", { code });
    };
    return () => attempts;
  }

  /** What `ringrift validate` does. */
  async validate(node: string = "gpu-1"): Promise<void> {
    this.#reportChanges();
    expect((await this.leader.server.request("POST", `/v1/nodes/${node}/validate`)).status).toBe(200);
  }

  /** Advances time by each interval in turn. The nodes report, and each due task runs once. */
  async tick(...intervalsSeconds: number[]): Promise<void> {
    for (const seconds of intervalsSeconds)
      await this.leader.step(seconds, () => {
        for (const node of this.nodes) this.#report(node);
      });
  }

  /** Starts a leader, which replaces the running one. @param isStarting Whether it still waits for agents. */
  async startLeader(isStarting: boolean = false): Promise<void> {
    await this.leader.start({
      rules: rulesFor("repair"),
      limits: this.#limits,
      view: this.view,
      ...(isStarting && { uptimeSeconds: 0, env: { RINGRIFT_EXPECTED_NODES: `${this.nodes.length + 1}` } }),
      schedulerAdapters: [this.#scheduler()],
      agents: () => this.nodes.map(memberOf),
      mesh: {
        publishView: (view) => {
          this.view = view;
        },
        assertLeader: () => {
          if (!this.hasLease) throw new RingRiftError("The lease has expired.", { code: "NOT_LEADER" });
        },
        ask: (id, request) => {
          if (request.type !== "maintenance") throw new Error(`Unexpected request: ${request.type}`);
          return this.#call(request.order.type, () => this.#node(id).receive(request.order));
        },
      },
    });
    for (const node of this.nodes) this.#report(node);
    this.leader.elect();
  }

  #node(id: string): UnguardedNode {
    return this.nodes.find((node) => node.id === id) ?? this.nodes[0];
  }

  #report(node: UnguardedNode): void {
    const { id, link, state, faults, bootId, maintenance, pendingChecks } = node.health();
    const previous = this.#reported.get(id)?.link ?? link;
    this.#reported.set(id, node.health());
    if (link !== previous) this.leader.emit({ type: "member", member: memberOf(node), previous });
    if (link !== "alive") return;
    const fields = { faults, bootId, maintenance, pendingChecks };
    this.leader.report(id, state === "degraded" ? { ...fields, state } : fields);
  }

  #reportChanges(): void {
    for (const node of this.nodes) if (this.#reported.get(node.id) !== node.health()) this.#report(node);
  }

  async #call<Value>(name: string, action: () => Promise<Value>): Promise<Value> {
    try {
      this.onCall(name);
      const value = await action();
      this.onCall(name);
      return value;
    } finally {
      this.#reportChanges();
    }
  }

  #scheduler(): WorkScheduler {
    const { slurm } = this;
    return {
      scheduler: "slurm",
      access: () => slurm.access(),
      drains: () => this.#call("list", () => slurm.drains()),
      look: (name) => this.#call("look", () => slurm.look(name)),
      drain: (node, order) => this.#call("drain", () => slurm.drain(node, order)),
      reboot: ({ name }) => this.#call("reboot", async () => this.#node(name).requestReboot()),
      undrain: (node) => this.#call("undrain", () => slurm.undrain(node)),
    };
  }
}

/** The stages of a successful repair: the event that leads to each, and the ticks that it takes. */
const stages = {
  healthy: [() => undefined],
  "wait running": [(node) => Object.assign(node, { hasJob: true }).loseGpu(), taskSeconds],
  "reboot waiting": [(node) => Object.assign(node, { hasJob: false }), 10, taskSeconds],
  "reboot running": [() => undefined, 30],
  "validate running": [(node) => node.boot(), taskSeconds],
  "undrain waiting": [(node) => node.finishValidation("passed"), taskSeconds],
} satisfies Record<string, [Change, ...number[]]>;

/** A cluster of 3 nodes at the moment when the repair of the first one reaches this stage. */
export async function repairAt(
  target: keyof typeof stages,
  limits?: Partial<RecoveryLimits>,
): Promise<[UnguardedNode, UnguardedCluster]> {
  const cluster = new UnguardedCluster(["gpu-1", "gpu-2", "gpu-3"], limits);
  const [node] = cluster.nodes;
  await cluster.startLeader();
  for (const [stage, [begin, ...ticks]] of Object.entries<[Change, ...number[]]>(stages)) {
    begin(node, cluster);
    await cluster.tick(...ticks);
    expect(cluster.stage()).toBe(stage);
    if (stage === target) break;
  }
  return [node, cluster];
}

function memberOf(node: UnguardedNode): ReturnType<typeof quietMember> {
  return quietMember(node.id, "agent", node.health().link === "alive");
}

function rulesFor(policy: Policy): string {
  return `faults:\n  gpu_lost: { recovery: ${policy} }\n`;
}
