import type { ClusterReader, ClusterState } from "@ringrift/cluster-state/internal";
import type { EndpointsApp } from "@ringrift/endpoints";
import type { ServerMesh } from "@ringrift/mesh/internal";
import type { ProgramContext } from "@ringrift/program";
import { type NodeHealth, RingRiftError } from "@ringrift/protocol";
import { errorText, type MaintenanceAnswer, type MaintenanceOrder } from "@ringrift/protocol/internal";
import { LeaderRecovery, type RecoveryLimits, SchedulerError } from "@ringrift/recovery";
import {
  LeaderRepairs,
  type LeaderRepairsOptions,
  LeaderValidations,
  ProblemPublisher,
} from "@ringrift/recovery/internal";
import { type AlertRules, type RecoveryMode, recoveryOf } from "@ringrift/rules/internal";
import type { SchedulerConnection } from "@ringrift/scheduler/internal";
import type { Leadership, LeaderTerm, LeaderWork } from "../leader/leadership.ts";
import { sendAgentRequest } from "../nodes/daemon-routes.ts";
import type { Task } from "../tasks/task-runner.ts";
import { addDrainRoutes } from "./drain-routes.ts";
import type { ManualParts } from "./manual-repairs.ts";
import { PlannedWork } from "./planned-work.ts";
import { rebootPostponement } from "./reboot-postponement.ts";
import { addRepairRoutes } from "./repair-routes.ts";
import { ServerAutomation } from "./server-automation.ts";
import { hostsServer } from "./server-hosts.ts";
import { addValidationRoutes, stopTestsForUndrain, type ValidationParts } from "./validation-routes.ts";

interface RecoveryParts {
  readonly mesh: Pick<ServerMesh, "ask" | "servers" | "onEvent" | "propose">;
  readonly leader: Pick<Leadership, "term">;
  readonly cluster: ClusterReader & Pick<ClusterState, "onMeshEvent" | "setRecovery">;
  readonly rules: () => AlertRules;
  readonly context: Pick<ProgramContext, "log" | "clock">;
  readonly schedulers: Pick<SchedulerConnection, "inventory" | "nodeApi">;
  /** Whether the saved record of earlier drains and reboots cannot be read. */
  readonly isStateUnreadable: () => boolean;
  readonly pollSeconds: number;
  readonly limits: RecoveryLimits;
  readonly kubernetesConditions: boolean;
}

/** Drains, validations and repairs: manual ones through any server, and automatic ones on the leader. */
export class ServerRecovery {
  readonly automation: ServerAutomation;
  readonly manual: ManualParts;
  readonly plannedWork: PlannedWork;
  readonly #parts: RecoveryParts;
  readonly #links: ValidationParts;
  readonly #options: Omit<LeaderRepairsOptions, "assertLeader">;
  /** Of the current term. */
  #drains: LeaderRecovery | null = null;

  constructor(parts: RecoveryParts) {
    this.#parts = parts;
    const { mesh, leader, cluster, rules, context, limits } = parts;
    const { inventory } = parts.schedulers;
    const { recovery, setRecovery, alerts, isSettled, leaderView, orchestrator } = cluster;
    const send = this.#send.bind(this);
    const policyOf = (kind: string, node: string = ""): RecoveryMode =>
      recoveryOf(rules(), kind, () => orchestrator.getNodeHealth(node));
    const mayDrain = (kind: string, node?: string): boolean => policyOf(kind, node) !== "advise";
    const isHost: LeaderRepairsOptions["hostsServer"] = (node) =>
      hostsServer(
        node,
        orchestrator.getNodes().filter(({ role }) => role === "server"),
        mesh.servers().map(({ url }) => url),
      );
    this.#links = { cluster, inventory, send };
    this.plannedWork = new PlannedWork({ mesh, cluster });
    this.automation = new ServerAutomation({ mesh, cluster, rules, leader, limits });
    const fleet = this.plannedWork.fleet.bind(this.plannedWork);
    this.#options = {
      cluster: { recovery, setRecovery, alerts, isSettled, leaderView, fleet },
      inventory,
      send,
      limits,
      nowSeconds: context.clock.nowSeconds,
      wallSeconds: context.clock.wallSeconds,
      mayDrain,
      mayRepair: (kind, node) => policyOf(kind, node) === "repair",
      hostsServer: isHost,
      rebootPostponement: (node) => rebootPostponement(node, cluster),
      log: (level, text) => context.log[level](text),
    };
    const isLeader = (): boolean => leader.term !== null;
    const onChange = (): void => this.#drains?.lookSoon();
    this.manual = { mesh, cluster, inventory, limits, hostsServer: isHost, mayDrain, isLeader, onChange };
    let requests = "";
    mesh.onEvent((event) => {
      if (event.type !== "agreed") return;
      const before = requests;
      requests = [...(cluster.operatorDecisions().repairs?.values() ?? [])].map(({ id }) => id).join();
      if (requests !== before) this.#drains?.lookSoon();
    });
  }

  /** Decides each node's next step. The tasks execute it. */
  decide(): void {
    const { cluster } = this.#parts;
    try {
      this.#drains?.decide();
    } catch (error) {
      // A page must not wait for a step that is no longer renewed.
      cluster.setRecovery({ ...cluster.recovery(), steps: undefined }, []);
      throw error;
    }
  }

  startDrains(term: LeaderTerm, task: Task): LeaderWork {
    const drains = new LeaderRecovery({
      ...this.#optionsOf(term, task),
      pollSeconds: this.#parts.pollSeconds,
      // A node that is not drained has this fault only if the policy of a hidden fault drains it.
      mayDrain: (kind, node) => kind === "inspection_required" || this.#options.mayDrain(kind, node),
    });
    drains.lead(true);
    this.#drains = drains;
    term.onEnd(() => {
      drains.lead(false);
      this.#drains = null;
    });
    return drains;
  }

  startRepairs(term: LeaderTerm, task: Task): LeaderWork {
    if (this.#drains === null) throw new Error("The drains must start before the repairs.");
    return this.#warning(new LeaderRepairs(this.#optionsOf(term, task), this.#drains), task);
  }

  startValidations(term: LeaderTerm, task: Task): LeaderWork {
    const { mesh, cluster } = this.#parts;
    const { inventory, send, nowSeconds } = this.#options;
    const nodes = (): readonly NodeHealth[] => cluster.orchestrator.getNodes();
    const validations = new LeaderValidations({ inventory, send, nodes, nowSeconds });
    term.onEnd(
      mesh.onEvent((event) => {
        if (event.type === "report" && event.report.maintenance?.validation?.result === null)
          validations.wake();
      }),
    );
    return this.#warning(validations, task);
  }

  startNodeConditions(term: LeaderTerm, task: Task): LeaderWork {
    const { cluster, schedulers, kubernetesConditions } = this.#parts;
    if (!kubernetesConditions) return { tick: () => undefined };
    return new ProblemPublisher({
      ...this.#optionsOf(term, task),
      cluster,
      api: schedulers.nodeApi,
      agentIds: schedulers.inventory.agentIds,
      isLeader: term.mayAct,
    });
  }

  /** Failures are expected during a failover or a scheduler outage. */
  #warning(work: { tick(): Promise<void> }, task: Task): LeaderWork {
    const warn = (error: unknown): void => {
      task.reportFailure();
      this.#options.log("warn", errorText(error));
    };
    return { tick: () => work.tick().catch(warn) };
  }

  #optionsOf(term: LeaderTerm, task: Task): LeaderRepairsOptions {
    const { mesh, isStateUnreadable } = this.#parts;
    const assertLeader = (): void => {
      term.assertMayAct();
      // The safety limits count earlier actions. With several servers, the others also have that record.
      if (isStateUnreadable() && mesh.servers().length <= 1)
        throw new SchedulerError("Automation is suspended until the server can read cluster.json.", {
          code: "STATE_UNREADABLE",
        });
    };
    return { ...this.#options, assertLeader, automation: term.automation, onFailure: task.reportFailure };
  }

  async #send(node: string, order: MaintenanceOrder): Promise<MaintenanceAnswer> {
    const response = await sendAgentRequest(this.#parts, node, { type: "maintenance", order });
    if ("maintenance" in response) return response;
    throw new RingRiftError(`${node} sent an invalid response.`, { code: "ANSWER_FAILED" });
  }

  addRoutes(app: EndpointsApp): void {
    const { rules } = this.#parts;
    addDrainRoutes(app, this.manual, {
      isRepairEnabled: () => [...rules().faults.values()].some(({ mayRepair }) => mayRepair),
      isRequeueEnabled: () => (rules().requeue ?? "off") !== "off",
      afterUndrain: (node) => this.plannedWork.end(node),
      beforeUndrain: (node) => stopTestsForUndrain(this.#links, node),
    });
    addValidationRoutes(app, this.#links);
    addRepairRoutes(app, this.manual);
    this.automation.addRoutes(app);
  }
}
