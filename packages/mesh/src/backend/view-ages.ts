import { type Link, peerKey } from "@ringrift/mesh-link/internal";
import type { MeshOptions } from "../mesh.ts";
import { Candidacy, type CandidacyFacts } from "./candidacy.ts";

/** Tells each connecting server the age of this server's last leader view, and keeps the candidacy up to date. */
export class ViewAges {
  /** Null in a mesh whose leaders publish no views. */
  readonly #candidacy: Candidacy | null;
  readonly #now: () => number;

  constructor({ mesh, now }: { readonly mesh: MeshOptions; readonly now: () => number }) {
    this.#candidacy = mesh.savedViewAgeMs === undefined ? null : new Candidacy(mesh.savedViewAgeMs, now());
    this.#now = now;
  }

  greet(link: Link): void {
    if (link.peer.role === "server")
      link.send({ type: "view_age", ageMs: this.#candidacy?.viewAgeMs(this.#now()) ?? null });
  }

  hear({ peer }: Link, ageMs: number | null): void {
    this.#candidacy?.recordPeer(peerKey(peer), ageMs, this.#now());
  }

  lost({ peer }: Link): void {
    if (peer.role === "server") this.#candidacy?.forgetPeer(peerKey(peer));
  }

  recordView(): void {
    this.#candidacy?.recordView(this.#now());
  }

  defers(facts: CandidacyFacts): boolean {
    return this.#candidacy?.defers(facts, this.#now()) ?? false;
  }
}
