// core: pure
import type { MeshStatus } from "@ringrift/mesh";

/**
 * Whether this server leads, and in which epoch. It is kept, since the mesh lists all its members
 * for each status, and a thousand events may come at once.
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

  /** Takes over what the mesh says now. */
  follow({ epoch, isLeader }: Pick<MeshStatus, "epoch" | "isLeader">): void {
    this.#epoch = epoch;
    this.#isLeader = isLeader;
  }
}
