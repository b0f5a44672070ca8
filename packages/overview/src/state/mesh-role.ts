// core: pure
import type { MeshStatus } from "@ringrift/mesh";

/**
 * This server's leadership and epoch. Cached, because each mesh status lists every member and 1,000 events
 * may arrive at once.
 */
export class MeshRole {
  #epoch = "";
  #isLeader = false;

  constructor(mesh: Pick<MeshStatus, "epoch" | "isLeader">) {
    this.follow(mesh);
  }

  get epoch(): string {
    return this.#epoch;
  }

  get isLeader(): boolean {
    return this.#isLeader;
  }

  /** Updates the cache from the current mesh status. */
  follow({ epoch, isLeader }: Pick<MeshStatus, "epoch" | "isLeader">): void {
    this.#epoch = epoch;
    this.#isLeader = isLeader;
  }
}
