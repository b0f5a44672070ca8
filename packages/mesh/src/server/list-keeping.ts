import { MeshError } from "@ringrift/mesh-link";
import type { Link } from "@ringrift/mesh-link/internal";
import type { GatedElector } from "../backend/gated-elector.ts";
import type { Elector } from "../elector.ts";
import type { MeshOptions, ServersChange } from "../mesh.ts";
import { Bringing } from "./bringing.ts";
import { ListChanges } from "./list-changes.ts";
import { ListOrders } from "./list-orders.ts";
import type { RefusedNodes } from "./refused-nodes.ts";
import { Roster } from "./roster.ts";
import { ServerCircle, type ServerCircleOptions } from "./server-circle.ts";
import { ServerViews } from "./server-views.ts";

export interface ListKeepingOptions extends Omit<ServerCircleOptions, "roster"> {
  readonly mesh: MeshOptions;
  readonly voter: string;
  readonly elector: Elector;
  readonly gate: GatedElector | null;
  readonly refused: RefusedNodes;
  readonly propose: (proposal: string) => Promise<unknown>;
}

/** Connects the parts of a server that deal with the list of servers, and gives them ticks. */
export class ListKeeping {
  readonly roster: Roster;
  readonly circle: ServerCircle;
  readonly views: ServerViews;
  /** Null with another elector. */
  readonly orders: ListOrders | null;
  readonly #changes: ListChanges | null;
  readonly #bringing: Bringing;
  readonly #options: ListKeepingOptions;

  constructor(options: ListKeepingOptions) {
    const { mesh, voter, ballots, propose } = options;
    this.#options = options;
    this.roster = new Roster(voter, mesh.servers, options.gate, mesh.ca != null);
    const parts = { ...options, roster: this.roster };
    this.circle = new ServerCircle(parts);
    this.views = new ServerViews(parts);
    const ofOrders = ballots && { ...parts, self: voter, ballots, views: this.views };
    const changes = ofOrders && new ListChanges(ofOrders);
    this.#changes = changes;
    this.orders = ofOrders && changes && new ListOrders({ ...ofOrders, changes });
    this.#bringing = new Bringing(mesh, propose);
  }

  /** Call it about ten times a second. */
  tick(): void {
    const { links, elector, gate } = this.#options;
    links.connect(this.roster.targets(elector.view().leader !== null), this.#changes?.calling ?? null);
    this.#updateCandidacy();
    this.#changes?.followStartCommands();
    void this.#bringing.tick(() => elector.agreed(), this.roster.list);
    gate?.tick();
  }

  /** A link is open. The view's age comes first, so that the peer knows it before this server counts in an election. */
  greet(link: Link): void {
    this.#options.gate?.viewAges.greet(link);
    this.circle.greet(link);
  }

  /** The last link of a peer is gone. */
  lost(link: Link): void {
    this.#options.gate?.viewAges.lost(link);
    this.circle.lost(link);
  }

  hearViewAge(link: Link, ageMs: number | null): void {
    this.#options.gate?.viewAges.hear(link, ageMs);
    this.#updateCandidacy();
  }

  #updateCandidacy(): void {
    const { ballots, gate } = this.#options;
    ballots?.give({ type: "aside", isAside: this.views.ofMajority() !== null || gate?.defers() === true });
  }

  async change(change: ServersChange): Promise<void> {
    if (await this.#options.gate?.changeServers(change)) return;
    if (this.orders !== null) return await this.orders.give(change);
    const { kind } = this.#options.elector;
    throw new MeshError(`With the ${kind} elector, the server list is fixed at startup.`, {
      code: "SERVERS_FIXED",
      nextStep: "Update RINGRIFT_SERVERS on each server, and restart them one at a time.",
    });
  }
}
