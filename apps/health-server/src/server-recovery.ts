import type { EndpointsApp } from "@ringrift/endpoints";
import type { Mesh } from "@ringrift/mesh";
import type { AlertRules } from "@ringrift/orchestrator";
import type { Overview } from "@ringrift/overview";
import type { ProgramContext } from "@ringrift/program";
import type { OpenFault } from "@ringrift/protocol";
import {
  LeaderRecovery,
  type LeaderRecoveryOptions,
  type RecoveryLimits,
  recoveryLimits,
} from "@ringrift/recovery";
import { createNodeApi, ProblemPublisher } from "@ringrift/recovery/internal";
import { addDrainRoutes } from "./drain-routes.ts";
import { drainSchedulers } from "./drain-schedulers.ts";

export interface RecoveryParts {
  readonly nodeId: string;
  readonly mesh: Pick<Mesh, "assertLeader" | "isWaking" | "onEvent">;
  readonly overview: Overview;
  readonly rules: () => AlertRules;
  readonly context: Pick<ProgramContext, "log" | "clock">;
  readonly limits: RecoveryLimits | undefined;
  readonly kubernetesConditions: boolean;
}

/** Drained nodes: by hand through any server, and without a person by the leader. */
export class ServerRecovery {
  readonly #parts: RecoveryParts;
  readonly #schedulers = drainSchedulers();
  readonly #recovery: LeaderRecovery;
  /** Null unless this server leads and node conditions are enabled. */
  #publisher: ProblemPublisher | null = null;

  constructor(parts: RecoveryParts) {
    this.#parts = parts;
    const { nodeId, mesh, overview, rules, context, limits = recoveryLimits } = parts;
    const options: LeaderRecoveryOptions = {
      cluster: overview,
      schedulers: this.#schedulers,
      limits,
      nowSeconds: context.clock.nowSeconds,
      wallSeconds: context.clock.wallSeconds,
      mayDrain: (kind) => rules().faults.get(kind)?.mayDrain === true,
      assertLeader: () => mesh.assertLeader(),
      log: (level, text) => context.log[level](text),
    };
    this.#recovery = new LeaderRecovery(options);
    mesh.onEvent((event) => {
      if (event.type !== "leader") return;
      const isLeader = event.leaderId === nodeId;
      this.#recovery.lead(isLeader);
      this.#publisher = isLeader && parts.kubernetesConditions ? this.#createPublisher(options) : null;
    });
  }

  #createPublisher(options: LeaderRecoveryOptions): ProblemPublisher {
    const { mesh, overview } = this.#parts;
    const isLeader = (): boolean => {
      try {
        mesh.assertLeader();
      } catch {
        return false;
      }
      return this.#publisher === publisher && !mesh.isWaking();
    };
    const publisher = new ProblemPublisher({ ...options, cluster: overview, api: createNodeApi(), isLeader });
    return publisher;
  }

  addRoutes(app: EndpointsApp): void {
    const { overview, context } = this.#parts;
    addDrainRoutes(app, {
      overview,
      schedulers: this.#schedulers,
      wallSeconds: context.clock.wallSeconds,
      onChange: () => this.#recovery.lookSoon(),
    });
  }

  /** Failures to publish to Kubernetes. */
  faults(): readonly OpenFault[] {
    return this.#publisher?.faults() ?? [];
  }

  /** Not awaited: a job scheduler that hangs must hold up nothing else. */
  tick(): void {
    void this.#recovery.tick();
    void this.#publisher?.tick();
  }
}
