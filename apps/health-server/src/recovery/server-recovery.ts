import type { EndpointsApp } from "@ringrift/endpoints";
import type { ServerMesh } from "@ringrift/mesh/internal";
import type { AlertRules } from "@ringrift/orchestrator";
import type { Overview } from "@ringrift/overview";
import type { ProgramContext } from "@ringrift/program";
import { type OpenFault, RingRiftError } from "@ringrift/protocol";
import type { MaintenanceAnswer, MaintenanceOrder } from "@ringrift/protocol/internal";
import { LeaderRecovery, type RecoveryLimits, recoveryLimits, SchedulerError } from "@ringrift/recovery";
import {
  LeaderRepairs,
  type LeaderRepairsOptions,
  LeaderValidations,
  ProblemPublisher,
} from "@ringrift/recovery/internal";
import type { SchedulerConnection } from "@ringrift/scheduler/internal";
import { sendAgentRequest } from "../nodes/daemon-routes.ts";
import type { Task, TaskRunner } from "../tasks/task-runner.ts";
import { AvailableRemedies } from "./available-remedies.ts";
import { addDrainRoutes } from "./drain-routes.ts";
import type { ManualDrainParts } from "./manual-drains.ts";
import { removeEndedRequests } from "./manual-repairs.ts";
import { PlannedWork } from "./planned-work.ts";
import { rebootPostponement } from "./reboot-postponement.ts";
import { recoveryOf } from "./recovery-policies.ts";
import { addRepairRoutes } from "./repair-routes.ts";
import { automationState, ServerAutomation } from "./server-automation.ts";
import { hostsServer } from "./server-hosts.ts";
import { addValidationRoutes, stopTestsForUndrain, type ValidationParts } from "./validation-routes.ts";

const intervalMs = 2000;
const cleanupMs = 10_000;

export interface RecoveryParts {
  readonly nodeId: string;
  readonly mesh: Pick<
    ServerMesh,
    "ask" | "assertUpgraded" | "servers" | "assertLeader" | "isWaking" | "onEvent" | "propose"
  >;
  readonly overview: Overview;
  readonly rules: () => AlertRules;
  readonly context: Pick<ProgramContext, "log" | "clock">;
  readonly schedulers: Pick<SchedulerConnection, "inventory" | "nodeApi">;
  /** Whether the saved record of earlier drains and reboots cannot be read. */
  readonly isStateUnreadable: () => boolean;
  readonly pollSeconds: number;
  readonly limits: RecoveryLimits | undefined;
  readonly kubernetesConditions: boolean;
}

/** Drains, validations and repairs: manual ones through any server, and automatic ones on the leader. */
export class ServerRecovery {
  readonly automation: ServerAutomation;
  readonly #manual: ManualDrainParts;
  readonly #plannedWork: PlannedWork;
  readonly #parts: RecoveryParts;
  readonly #tasks = new Map<string, Task>();
  readonly #recovery: LeaderRecovery;
  readonly #links: ValidationParts;
  /** Null unless this server leads. */
  #repairs: LeaderRepairs | null = null;
  #validations: LeaderValidations | null = null;
  /** Null unless this server leads and node conditions are enabled. */
  #publisher: ProblemPublisher | null = null;

  constructor(parts: RecoveryParts) {
    this.#parts = parts;
    const { nodeId, mesh, overview, rules, context, limits = recoveryLimits } = parts;
    const links = {
      cluster: overview,
      inventory: parts.schedulers.inventory,
      send: this.#send.bind(this),
    };
    this.#links = links;
    this.#plannedWork = new PlannedWork(parts);
    this.automation = new ServerAutomation(parts);
    const policyOf = (kind: string, node: string = ""): string =>
      recoveryOf(rules(), kind, () => overview.orchestrator.getNodeHealth(node));
    const options: LeaderRepairsOptions = {
      ...links,
      cluster: this.#plannedWork.cluster(),
      limits,
      nowSeconds: context.clock.nowSeconds,
      wallSeconds: context.clock.wallSeconds,
      mayDrain: (kind, node) => policyOf(kind, node) !== "advise",
      mayRepair: (kind, node) => policyOf(kind, node) === "repair",
      automation: () => automationState(overview),
      hostsServer: (node) =>
        hostsServer(
          node,
          overview.orchestrator.getNodes().filter(({ role }) => role === "server"),
          mesh.servers().map(({ url }) => url),
        ),
      rebootPostponement: (node) => rebootPostponement(node, overview),
      assertLeader: () => this.#assertMayAct(),
      log: (level, text) => context.log[level](text),
    };
    const optionsFor = (task: string): LeaderRepairsOptions => ({
      ...options,
      onFailure: () => this.#tasks.get(task)?.reportFailure(),
    });
    this.#recovery = new LeaderRecovery({ ...optionsFor("drains"), pollSeconds: parts.pollSeconds });
    overview.setUnknownDrains((node) => this.#recovery.mayHaveDrained(node));
    this.#manual = {
      ...options,
      mesh,
      overview,
      isLeader: () => this.#repairs !== null,
      onChange: () => this.#recovery.lookSoon(),
    };
    let requests = "";
    mesh.onEvent((event) => {
      if (event.type === "agreed") {
        const before = requests;
        requests = [...(overview.operatorDecisions().repairs?.values() ?? [])].map(({ id }) => id).join();
        if (requests !== before) this.#recovery.lookSoon();
      }
      if (event.type === "report" && event.report.maintenance?.validation?.result === null)
        this.#validations?.wake();
      if (event.type !== "leader") return;
      const isLeader = event.leaderId === nodeId;
      this.#recovery.lead(isLeader);
      this.#repairs = isLeader ? new LeaderRepairs(optionsFor("repairs")) : null;
      this.#validations = isLeader
        ? new LeaderValidations({
            ...optionsFor("validations"),
            nodes: () => overview.orchestrator.getNodes(),
          })
        : null;
      this.#publisher =
        isLeader && parts.kubernetesConditions ? this.#createPublisher(optionsFor("node_conditions")) : null;
    });
  }

  /** The safety limits count earlier actions. With several servers, the others also have that record. */
  #assertMayAct(): void {
    const { mesh, isStateUnreadable } = this.#parts;
    mesh.assertLeader();
    if (isStateUnreadable() && mesh.servers().length <= 1)
      throw new SchedulerError("Automatic actions are suspended until the server can read cluster.json.", {
        code: "STATE_UNREADABLE",
      });
  }

  async #send(node: string, order: MaintenanceOrder): Promise<MaintenanceAnswer> {
    const { mesh } = this.#parts;
    // An older leader would neither supervise the tests nor finish the repair.
    if (order.type === "validate") mesh.assertUpgraded("validation");
    if (order.type === "approve_reboot") mesh.assertUpgraded("repair");
    const response = await sendAgentRequest(this.#parts, node, { type: "maintenance", order });
    if ("maintenance" in response) return response;
    throw new RingRiftError(`${node} sent an invalid response.`, { code: "ANSWER_FAILED" });
  }

  #createPublisher(options: LeaderRepairsOptions): ProblemPublisher {
    const { mesh, overview, schedulers } = this.#parts;
    const isLeader = (): boolean => {
      try {
        mesh.assertLeader();
      } catch {
        return false;
      }
      return this.#publisher === publisher && !mesh.isWaking();
    };
    const publisher = new ProblemPublisher({
      ...options,
      cluster: overview,
      api: schedulers.nodeApi,
      agentIds: schedulers.inventory.agentIds,
      isLeader,
    });
    return publisher;
  }

  addRoutes(app: EndpointsApp): void {
    const { rules, context } = this.#parts;
    addDrainRoutes(app, {
      ...this.#manual,
      wallSeconds: context.clock.wallSeconds,
      isRepairEnabled: () => [...rules().faults.values()].some(({ mayRepair }) => mayRepair),
      afterUndrain: (node) => this.#plannedWork.end(node),
      beforeUndrain: (node) => stopTestsForUndrain(this.#links, node),
    });
    addValidationRoutes(app, this.#links);
    addRepairRoutes(app, this.#manual);
    this.automation.addRoutes(app);
  }

  /** Failures to publish to Kubernetes. */
  faults(): readonly OpenFault[] {
    return this.#publisher?.faults() ?? [];
  }

  addTasks(tasks: TaskRunner): void {
    const add = (name: string, run: () => unknown): void =>
      void this.#tasks.set(name, tasks.every(name, intervalMs, run));
    add("drains", () => this.#recovery.tick());
    add("repairs", () => this.#repairs?.tick());
    add("recovery_policies", () => this.#repairs && this.automation.sharePolicies());
    // The drain listing reports scheduler outages, and the next run repeats a failed proposal.
    tasks.every(
      "repair_requests",
      cleanupMs,
      (task) => this.#repairs && removeEndedRequests(this.#manual).catch(task.reportFailure),
    );
    tasks.every(
      "drain_silences",
      cleanupMs,
      (task) =>
        this.#repairs &&
        this.#plannedWork.endForNodesInService(this.#links.inventory).catch(task.reportFailure),
    );
    const remedies = new AvailableRemedies(this.#manual);
    add("remedies", () => this.#repairs && remedies.update());
    add("validations", () => this.#validations?.tick());
    add("node_conditions", () => this.#publisher?.tick());
  }
}
