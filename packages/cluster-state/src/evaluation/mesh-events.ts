// core: pure
import type { MeshEvent, MeshStatus } from "@ringrift/mesh";
import type { EventOccurrence } from "@ringrift/protocol";

/** Converts the mesh's leader, quorum and mass failure updates into events, one per transition. */
export class MeshEvents {
  #quorumHeld = false;
  #isMassFailure = false;
  readonly #usesEtcd: boolean;

  constructor(usesEtcd: boolean) {
    this.#usesEtcd = usesEtcd;
  }

  /** @param massFailure The mass failure without retired members. */
  of(event: MeshEvent, massFailure: MeshStatus["massFailure"]): EventOccurrence | null {
    switch (event.type) {
      case "leader": {
        const { leaderId, previous, term } = event;
        if (leaderId !== null) return { name: "LEADER_ELECTED", data: { leaderId, term } };
        const reason = this.#usesEtcd
          ? "The leader stopped, or etcd became unavailable."
          : "The leader stopped or lost quorum.";
        return previous === null ? null : { name: "LEADER_LOST", data: { leaderId: previous, reason } };
      }
      case "mass_failure":
        return this.#massFailure(massFailure, event.previous?.ageSeconds ?? 0);
      case "quorum": {
        const { held, have, need } = event;
        // The mesh also reports voter changes that do not affect the quorum.
        if (held === this.#quorumHeld) return null;
        this.#quorumHeld = held;
        return { name: held ? "QUORUM_RESTORED" : "QUORUM_LOST", data: { have, need } };
      }
      default:
        return null;
    }
  }

  #massFailure(failure: MeshStatus["massFailure"], heldSeconds: number): EventOccurrence | null {
    if ((failure !== null) === this.#isMassFailure) return null;
    this.#isMassFailure = failure !== null;
    if (failure === null) return { name: "MASS_FAILURE_OVER", data: { heldSeconds } };
    const { suspects, agents } = failure;
    return { name: "MASS_FAILURE_HELD", data: { suspects, agents } };
  }
}
