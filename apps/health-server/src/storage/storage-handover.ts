import type { ServerMesh } from "@ringrift/mesh/internal";
import type { ProgramContext, StateFile } from "@ringrift/program";
import type { StorageReport } from "@ringrift/protocol/internal";
import type { Leadership } from "../leader/leadership.ts";
import { type TaskRunner, tickMs } from "../tasks/task-runner.ts";
import { type Handover, HandoverPolicy } from "./handover-policy.ts";
import type { WriteProbe } from "./write-probe.ts";

/** A server that has just started is still waiting for its agents, and would delay alerts. */
const startupSeconds = 60;

interface HandoverParts {
  readonly mesh: ServerMesh;
  readonly leader: Pick<Leadership, "term">;
  readonly probe: WriteProbe;
  readonly file: StateFile<Handover>;
  readonly context: ProgramContext;
  /** Whether any regular write is failing. */
  readonly hasProblem: () => boolean;
  /** Whether the next leader would repeat or lose work that is in progress. */
  readonly isBusy: () => boolean;
}

/** Moves the leadership from a server that cannot store to one that can. */
export class StorageHandover {
  readonly #parts: HandoverParts;
  readonly #policy: HandoverPolicy;
  #saved: Handover | null;

  constructor(parts: HandoverParts) {
    const { mesh, file, context } = parts;
    this.#parts = parts;
    this.#saved = file.load();
    this.#policy = new HandoverPolicy(this.#saved);
    mesh.onEvent((event) => {
      if (event.type !== "report" || event.report.storage === undefined) return;
      if (!mesh.succession().peers.includes(event.nodeId)) return;
      const successor = this.#policy.receive(event.nodeId, event.report.storage, context.clock.nowSeconds());
      if (successor !== null && parts.leader.term === null) mesh.yieldTo(successor);
    });
  }

  addTasks(tasks: TaskRunner): void {
    this.#parts.probe.addTasks(tasks);
    tasks.every("storage_handover", tickMs, () => this.#step());
  }

  report(): StorageReport {
    const { probe, hasProblem, context } = this.#parts;
    const now = context.clock.nowSeconds();
    const { latest } = this.#policy;
    return {
      canStore:
        probe.state() === "working" && !hasProblem() && now - context.startedAtSeconds >= startupSeconds,
      canVote: this.#canVote(),
      handover: latest && { id: latest.id, to: latest.to, ageSeconds: Math.max(0, now - latest.at) },
    };
  }

  #step(): void {
    const { mesh, leader, probe, file, isBusy, context } = this.#parts;
    const facts = {
      ...mesh.succession(),
      isLeader: leader.term?.mayAct() ?? false,
      isFailing: probe.state() === "failing",
      canVote: this.#canVote(),
      isBusy: isBusy(),
    };
    const successor = this.#policy.step(facts, context.clock.nowSeconds());
    const { latest } = this.#policy;
    if (latest !== null && latest !== this.#saved && probe.isWritable()) {
      this.#saved = latest;
      file.save(latest);
    }
    if (successor === null) return;
    context.log.warn(
      `This server cannot store history and usage. Handing the leadership over to ${successor}.`,
    );
    mesh.yieldTo(successor);
  }

  #canVote(): boolean {
    return this.#parts.probe.isWritable() && this.#parts.mesh.succession().isParticipating;
  }
}
