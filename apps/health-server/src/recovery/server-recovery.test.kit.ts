import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { MeshEvent } from "@ringrift/mesh";
import { completeReceiver } from "@ringrift/notify";
import { type AlertRules, loadRulesFile, noRules } from "@ringrift/orchestrator";
import { createHost, type Host, member, start } from "@ringrift/overview/test-kit";
import { RingRiftError } from "@ringrift/protocol";
import type { ScheduledNode } from "@ringrift/recovery";
import { UnguardedNode, VirtualSlurm } from "@ringrift/recovery/test-kit";
import { type NodeApi, SchedulerInventory } from "@ringrift/scheduler/internal";
import { vi } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { agentIds } from "../decisions/proposals.ts";
import { createTestRunner } from "../tasks/task-runner.test.kit.ts";
import type { TaskRunner } from "../tasks/task-runner.ts";
import { type RecoveryParts, ServerRecovery } from "./server-recovery.ts";

const token = "test-token";

/** A leader with the real recovery wiring, overview and routes. The mesh, Slurm and the clock are simulated. */
export class RecoveryServer {
  readonly node: UnguardedNode;
  readonly peer: UnguardedNode = new UnguardedNode("gpu-2");
  readonly host: Host = createHost({ members: [] });
  readonly slurm: VirtualSlurm = new VirtualSlurm(
    ["gpu-1", "gpu-2", "server-1"],
    this.host.overview.wallSeconds,
  );
  readonly nodeApi: NodeApi = {
    list: vi.fn(() => Promise.reject(new Error("No API server."))),
    names: vi.fn(),
    batch: vi.fn(),
  };
  isStateUnreadable = false;
  hasLease = true;
  isWaking = false;
  isUpgraded = true;
  serverUrl = "ws://server-1.invalid/mesh";
  serverBootId: string | undefined = "server-boot";
  readonly #app = createApp({ token });
  readonly #tasks: TaskRunner;
  #rules: AlertRules = noRules;
  #emit: (event: MeshEvent) => void = () => undefined;

  constructor(nodeId: string = "gpu-1", kubernetesConditions: boolean = false) {
    this.node = new UnguardedNode(nodeId);
    this.host.mesh.members = [member(nodeId), member("gpu-2"), member("server-1", { role: "server" })];
    const { overview } = this.host;
    const slurm = Object.assign(this.slurm, {
      reboot: async ({ name }: ScheduledNode) => this.#agent(name).requestReboot(),
      rebootWarnings: async () => [{ problem: "No RebootProgram.", nextStep: "Set it." }],
    });
    const inventory = new SchedulerInventory({
      adapters: () => [slurm],
      agentIds: () => agentIds(overview.orchestrator),
    });
    const log: Partial<RecoveryParts["context"]["log"]> = { info: () => undefined, warn: () => undefined };
    const clock = { nowSeconds: overview.wallSeconds, wallSeconds: overview.wallSeconds };
    const recovery = new ServerRecovery({
      nodeId: "server-1",
      mesh: this.#mesh(),
      overview,
      rules: () => this.#rules,
      context: { log, clock } as RecoveryParts["context"],
      schedulers: { inventory, nodeApi: this.nodeApi },
      pollSeconds: 10,
      isStateUnreadable: () => this.isStateUnreadable,
      limits: undefined,
      kubernetesConditions,
    });
    this.#tasks = createTestRunner(recovery);
    recovery.addRoutes(this.#app);
    overview.onMeshEvent({ type: "agreed", agreed: { value: "", stamp: "1.1", confirmed: true } });
    this.host.at(0);
    this.elect("server-1");
  }

  /** @param entry A line in the `faults` section of the rules file. */
  loadRules(entry: string): void {
    const directory = mkdtempSync(join(tmpdir(), "ringrift-rules-"));
    try {
      writeFileSync(join(directory, "rules.yaml"), `faults:\n  ${entry}\n`);
      this.#rules = loadRulesFile(join(directory, "rules.yaml"), completeReceiver);
    } finally {
      rmSync(directory, { recursive: true });
    }
  }

  elect(leaderId: string | null): void {
    this.#emit({ type: "leader", leaderId, previous: null, term: 1 });
  }

  /** Advances time in steps of this length. The nodes report at each one. */
  async tick(seconds: number, steps: number = 1): Promise<void> {
    for (let step = 0; step < steps; step += 1) {
      const second = this.host.overview.wallSeconds() - start + seconds;
      // Reports are stale after a long step.
      if (seconds > 10) this.host.at(second);
      this.host.report("server-1", { bootId: this.serverBootId });
      for (const agent of [this.node, this.peer]) {
        const { id, faults, labels, bootId, maintenance } = agent.health();
        const report = {
          state: faults.length > 0 ? "unhealthy" : "healthy",
          faults,
          labels,
          bootId,
          maintenance,
        } as const;
        this.host.report(id, report);
        this.#emit({ type: "report", nodeId: id, report } as MeshEvent);
      }
      this.host.at(second);
      this.#tasks.tick();
      await nextTurn();
    }
  }

  async request(method: "GET" | "POST", path: string): Promise<{ readonly status: number }> {
    const headers = { authorization: `Bearer ${token}` };
    const response = await this.#app.request(`/v1/${path}`, {
      method,
      headers,
      body: method === "POST" ? "{}" : null,
    });
    return { ...((await response.json()) as object), status: response.status };
  }

  #agent(id: string): UnguardedNode {
    return id === this.node.id ? this.node : this.peer;
  }

  #mesh(): RecoveryParts["mesh"] {
    const assert = (holds: boolean, code: string): void => {
      if (!holds) throw new RingRiftError("Refused by the mesh.", { code });
    };
    return {
      ask: async (id, question) => {
        if (question.type !== "maintenance") throw new Error(`Unexpected request: ${question.type}`);
        return await this.#agent(id).receive(question.order);
      },
      assertLeader: () => assert(this.hasLease, "NOT_LEADER"),
      assertUpgraded: () => assert(this.isUpgraded, "SERVER_TOO_OLD"),
      servers: () => [{ voter: "server-1", url: this.serverUrl }],
      isWaking: () => this.isWaking,
      onEvent: (listener) => {
        this.#emit = listener;
        return () => undefined;
      },
    };
  }
}

/** A leader that may act, at the moment when gpu-1 loses a GPU. */
export async function serverWithFault(
  entry: string = "gpu_lost: { recovery: repair }",
  nodeId?: string,
): Promise<RecoveryServer> {
  const server = new RecoveryServer(nodeId);
  server.loadRules(entry);
  await server.tick(600);
  server.node.loseGpu();
  return server;
}
