import type { ClusterState } from "@ringrift/cluster-state/internal";
import type { Mesh } from "@ringrift/mesh";
import { type OpenFault, RingRiftError } from "@ringrift/protocol";
import type { AutomationState } from "@ringrift/recovery/internal";
import type { Task, TaskRunner } from "../tasks/task-runner.ts";

/** One period in which this server is the leader. Every election starts another one. */
export interface LeaderTerm {
  /** Whether the term is current, the lease is held, and the server is not resynchronizing after a suspension. */
  mayAct(): boolean;
  /** Nothing may be awaited between this check and the action. @throws RingRiftError `NOT_LEADER` */
  assertMayAct(): void;
  /** An automatic action starts only while this is `running`. */
  automation(): AutomationState;
  ageSeconds(): number;
  onEnd(listener: () => void): void;
}

/** The state of one task during one term. */
export interface LeaderWork {
  tick(): unknown;
  faults?(): readonly OpenFault[];
}

export type StartWork = (term: LeaderTerm, task: Task) => LeaderWork;

interface LeadershipParts {
  readonly nodeId: string;
  readonly mesh: Pick<Mesh, "onEvent" | "assertLeader" | "isWaking">;
  readonly tasks: TaskRunner;
  readonly nowSeconds: () => number;
  readonly cluster: Pick<ClusterState, "operatorDecisions" | "areDecisionsCurrent">;
}

/** Starts the leader's tasks when this server is elected, and ends them with the term. */
export class Leadership {
  readonly #parts: LeadershipParts;
  readonly #starts = new Map<Task, StartWork>();
  readonly #work = new Map<Task, LeaderWork>();
  readonly #onEnd: (() => void)[] = [];
  /** Null on a follower. */
  term: LeaderTerm | null = null;

  constructor(parts: LeadershipParts) {
    this.#parts = parts;
    parts.mesh.onEvent((event) => {
      if (event.type === "leader") this.#changeTerm(event.leaderId === parts.nodeId);
    });
  }

  /** Registers a task that runs only while its term may act. Call it before the mesh starts. */
  every(name: string, intervalMs: number, start: StartWork): void {
    const run = (task: Task): unknown => this.term?.mayAct() && this.#work.get(task)?.tick();
    this.#starts.set(this.#parts.tasks.every(name, intervalMs, run), start);
  }

  faults(): readonly OpenFault[] {
    return [...this.#work.values()].flatMap((work) => work.faults?.() ?? []);
  }

  #changeTerm(isLeader: boolean): void {
    const term = isLeader ? this.#createTerm() : null;
    this.term = term;
    this.#work.clear();
    for (const listener of this.#onEnd.splice(0)) listener();
    if (term !== null) for (const [task, start] of this.#starts) this.#work.set(task, start(term, task));
  }

  #createTerm(): LeaderTerm {
    const { nodeId, mesh, cluster, nowSeconds } = this.#parts;
    const since = nowSeconds();
    const term: LeaderTerm = {
      mayAct: () => {
        try {
          mesh.assertLeader();
        } catch {
          return false;
        }
        return this.term === term && !mesh.isWaking();
      },
      assertMayAct: () => {
        if (!term.mayAct())
          throw new RingRiftError(`${nodeId} is not the current leader.`, { code: "NOT_LEADER" });
      },
      automation: () => {
        if (cluster.operatorDecisions().pause !== undefined) return "paused";
        return cluster.areDecisionsCurrent() && term.mayAct() ? "running" : "unknown";
      },
      ageSeconds: () => nowSeconds() - since,
      onEnd: (listener) => void this.#onEnd.push(listener),
    };
    return term;
  }
}
