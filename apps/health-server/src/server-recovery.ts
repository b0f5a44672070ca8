import type { EndpointsApp } from "@ringrift/endpoints";
import type { Mesh } from "@ringrift/mesh";
import type { AlertRules } from "@ringrift/orchestrator";
import type { Overview } from "@ringrift/overview";
import type { ProgramContext } from "@ringrift/program";
import type { OpenFault } from "@ringrift/protocol";
import { LeaderRecovery, type RecoveryLimits, recoveryLimits } from "@ringrift/recovery";
import { addDrainRoutes } from "./drain-routes.ts";
import { drainSchedulers } from "./drain-schedulers.ts";

export interface RecoveryParts {
  readonly nodeId: string;
  readonly mesh: Pick<Mesh, "assertLeader" | "onEvent">;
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

  constructor(parts: RecoveryParts) {
    this.#parts = parts;
    const { nodeId, mesh, overview, rules, context, limits = recoveryLimits } = parts;
    this.#recovery = new LeaderRecovery({
      cluster: overview,
      schedulers: this.#schedulers,
      limits,
      nowSeconds: context.clock.nowSeconds,
      wallSeconds: context.clock.wallSeconds,
      mayDrain: (kind) => rules().faults.get(kind)?.mayDrain === true,
      assertLeader: () => mesh.assertLeader(),
      log: (level, text) => context.log[level](text),
    });
    mesh.onEvent((event) => {
      if (event.type === "leader") this.#recovery.lead(event.leaderId === nodeId);
    });
  }

  addRoutes(app: EndpointsApp, token: string | null): void {
    const { overview, context } = this.#parts;
    addDrainRoutes(app, {
      overview,
      schedulers: this.#schedulers,
      token,
      wallSeconds: context.clock.wallSeconds,
      onChange: () => this.#recovery.lookSoon(),
    });
  }

  /** Failures to publish to Kubernetes. */
  faults(): readonly OpenFault[] {
    return [];
  }

  /** Not awaited: a job scheduler that hangs must hold up nothing else. */
  tick(): void {
    void this.#recovery.tick();
  }
}
