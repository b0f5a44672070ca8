import type { ClusterReader } from "@ringrift/cluster-state/internal";
import type { EndpointsApp } from "@ringrift/endpoints";
import type { ServerMesh } from "@ringrift/mesh/internal";
import type { Overview } from "@ringrift/overview";
import type { ProgramContext } from "@ringrift/program";
import { type NodeHealth, RingRiftError } from "@ringrift/protocol";
import { errorText, type MaintenanceAnswer, type MaintenanceOrder } from "@ringrift/protocol/internal";
import { LeaderRecovery, type RecoveryLimits, SchedulerError } from "@ringrift/recovery";
import {
  LeaderRepairs,
  type LeaderRepairsOptions,
  LeaderValidations,
  ProblemPublisher,
  recoveryLimits,
} from "@ringrift/recovery/internal";
import type { AlertRules } from "@ringrift/rules/internal";
import { type RecoveryMode, recoveryOf } from "@ringrift/rules/internal";
import type { SchedulerConnection } from "@ringrift/scheduler/internal";
import type { Leadership, LeaderTerm, LeaderWork } from "../leader/leadership.ts";
import { sendAgentRequest } from "../nodes/daemon-routes.ts";
import type { Task } from "../tasks/task-runner.ts";
import { AvailableRemedies } from "./available-remedies.ts";
import { addDrainRoutes } from "./drain-routes.ts";
import type { ManualDrainParts } from "./manual-drains.ts";
import { removeEndedRequests } from "./manual-repairs.ts";
import { PlannedWork } from "./planned-work.ts";
import { rebootPostponement } from "./reboot-postponement.ts";
import { addRepairRoutes } from "./repair-routes.ts";
import { ServerAutomation } from "./server-automation.ts";
import { hostsServer } from "./server-hosts.ts";
import { addValidationRoutes, stopTestsForUndrain, type ValidationParts } from "./validation-routes.ts";

export interface RecoveryParts {
  readonly mesh: Pick<ServerMesh, "ask" | "servers" | "onEvent" | "propose">;
  readonly leader: Pick<Leadership, "term">;
  readonly overview: ClusterReader & Pick<Overview, "onMeshEvent" | "setRecovery">;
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
  readonly #links: ValidationParts;
  readonly #options: Omit<LeaderRepairsOptions, "assertLeader">;
  /** Of the current term. */
  #drains: LeaderRecovery | null = null;

  constructor(parts: RecoveryParts) {
    this.#parts = parts;
    const { mesh, leader, overview, context, limits = recoveryLimits } = parts;
    const { inventory } = parts.schedulers;
    this.#links = { cluster: overview, inventory, send: this.#send.bind(this) };
    this.#plannedWork = new PlannedWork(parts);
    this.automation = new ServerAutomation({ ...parts, limits });
    const policyOf = this.#policyOf.bind(this);
    this.#options = {
      ...this.#links,
      cluster: this.#plannedWork.cluster(),
      limits,
      nowSeconds: context.clock.nowSeconds,
      wallSeconds: context.clock.wallSeconds,
      mayDrain: (kind, node) => policyOf(kind, node) !== "advise",
      mayRepair: (kind, node) => policyOf(kind, node) === "repair",
      hostsServer: (node) =>
        hostsServer(
          node,
          overview.orchestrator.getNodes().filter(({ role }) => role === "server"),
          mesh.servers().map(({ url }) => url),
        ),
      rebootPostponement: (node) => rebootPostponement(node, overview),
      log: (level, text) => context.log[level](text),
    };
    this.#manual = {
      ...this.#options,
      mesh,
      overview,
      isLeader: () => leader.term !== null,
      onChange: () => this.#drains?.lookSoon(),
    };
    let requests = "";
    mesh.onEvent((event) => {
      if (event.type !== "agreed") return;
      const before = requests;
      requests = [...(overview.operatorDecisions().repairs?.values() ?? [])].map(({ id }) => id).join();
      if (requests !== before) this.#drains?.lookSoon();
    });
  }

  /** Decides each node's next step. The tasks execute it. */
  decide(): void {
    const { overview } = this.#parts;
    try {
      this.#drains?.decide();
    } catch (error) {
      // A page must not wait for a step that is no longer renewed.
      overview.setRecovery({ ...overview.recovery(), steps: undefined }, []);
      throw error;
    }
  }

  #policyOf(kind: string, node: string = ""): RecoveryMode {
    const { rules, overview } = this.#parts;
    return recoveryOf(rules(), kind, () => overview.orchestrator.getNodeHealth(node));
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
    const { mesh, overview } = this.#parts;
    const nodes = (): readonly NodeHealth[] => overview.orchestrator.getNodes();
    const validations = new LeaderValidations({ ...this.#options, nodes });
    term.onEnd(
      mesh.onEvent((event) => {
        if (event.type === "report" && event.report.maintenance?.validation?.result === null)
          validations.wake();
      }),
    );
    return this.#warning(validations, task);
  }

  startNodeConditions(term: LeaderTerm, task: Task): LeaderWork {
    const { overview, schedulers, kubernetesConditions } = this.#parts;
    if (!kubernetesConditions) return { tick: () => undefined };
    return new ProblemPublisher({
      ...this.#optionsOf(term, task),
      cluster: overview,
      api: schedulers.nodeApi,
      agentIds: schedulers.inventory.agentIds,
      isLeader: term.mayAct,
    });
  }

  startRemedies(): LeaderWork {
    return new AvailableRemedies(this.#manual);
  }

  removeEndedRequests(): Promise<void> {
    return removeEndedRequests(this.#manual);
  }

  endDrainSilences(): Promise<void> {
    return this.#plannedWork.endForNodesInService(this.#links.inventory);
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
    const { rules, context } = this.#parts;
    addDrainRoutes(app, {
      ...this.#manual,
      wallSeconds: context.clock.wallSeconds,
      isRepairEnabled: () => [...rules().faults.values()].some(({ mayRepair }) => mayRepair),
      isRequeueEnabled: () => (rules().requeue ?? "off") !== "off",
      afterUndrain: (node) => this.#plannedWork.end(node),
      beforeUndrain: (node) => stopTestsForUndrain(this.#links, node),
    });
    addValidationRoutes(app, this.#links);
    addRepairRoutes(app, this.#manual);
    this.automation.addRoutes(app);
  }
}
