import { type ElectorKind, majority, noCopy, resetList, startList } from "@ringrift/consensus/internal";
import { MeshError } from "@ringrift/mesh-link";
import type { ServerList } from "@ringrift/protocol";
import type { MeshElector } from "../elector/mesh-elector.ts";
import { kindOfList } from "../elector/voter-files.ts";
import type { ElectorView } from "../elector.ts";
import type { ServersChange } from "../mesh.ts";
import { forBuiltin, planBuiltin } from "./builtin-plan.ts";
import { type Announcement, type ClusterState, eraOf, lowestEra, newestState } from "./cluster-state.ts";
import { GatedElector } from "./gated-elector.ts";

/** The built-in election. It starts immediately unless the server is migrating from etcd. */
export class BuiltinBackend extends GatedElector<MeshElector> {
  protected readonly backend = "builtin";
  protected readonly winsAlone = false;

  override get kind(): ElectorKind {
    return kindOfList(this.list);
  }

  override get list(): ServerList {
    return this.isActive ? this.inner.list : super.list;
  }

  override view(): ElectorView {
    const view = super.view();
    return this.isActive
      ? view
      : { ...view, quorum: { ...view.quorum, need: majority(this.list.servers.length) } };
  }

  async changeServers(change: ServersChange): Promise<boolean> {
    if (this.isActive) return false;
    if (change !== "reset" || this.waiting === undefined) throw this.notActive();
    this.#reset();
    return true;
  }

  yieldTo(voter: string): void {
    if (this.isActive) this.inner.transferTo(voter);
  }

  protected announcement(): Pick<Announcement, "store" | "state"> {
    const { list, copy } = this.inner;
    return { store: null, state: this.isActive ? copy && { from: "builtin", list, copy } : this.local.state };
  }

  protected advance(): void {
    if (this.isActive) return;
    if (!this.local.hasUsedEtcd) {
      this.#activate();
      return;
    }
    const facts = this.facts();
    if (facts.state !== null)
      this.setList(
        newestState(
          facts.state,
          facts.peers.map(({ state }) => state),
        ).list,
      );
    if (!this.hasListened(facts)) return;
    const plan = planBuiltin(facts);
    if (plan.type === "start") this.#leaveEtcd(plan.state);
    else this.hold(plan);
  }

  #leaveEtcd(state: ClusterState | null): void {
    this.local.leave(state);
    this.options.mesh.log("info", "migrated to the built-in election");
    this.#activate();
  }

  #activate(): void {
    this.isActive = true;
    void this.inner.start(this.onChange);
  }

  /** Continues alone, with the newest state of the servers that respond. */
  #reset(): void {
    const { self, parts } = this.options;
    const { links, roster } = parts();
    const rival = links
      .servers()
      .find((link) => link.peer.timing.election === null || link.view().says?.leaderId != null);
    if (rival !== undefined)
      throw new MeshError(`${rival.peer.nodeId} still uses etcd or has a leader; nothing was changed.`, {
        code: "SERVERS_UNSAFE",
        nextStep: "Restart it without the etcd settings, or stop it.",
      });
    const own = [...roster.addresses(), ...roster.started].find(({ voter }) => voter === self);
    if (own === undefined)
      throw new MeshError("This server's address is not in any server list; nothing was changed.", {
        code: "BAD_SERVERS",
        nextStep: "Add the server's own address to RINGRIFT_SERVERS, and restart it.",
      });
    const facts = this.facts();
    const others = facts.peers.flatMap(({ state }) => state ?? []);
    const empty: ClusterState = { from: "etcd", list: startList([own]), copy: noCopy };
    const newest = newestState(facts.state ?? others[0] ?? this.local.lastVote() ?? empty, others);
    const list = resetList(newest.list, own, Math.max(newest.list.term, facts.clockTerm), true);
    const era = Math.max(eraOf({ list }) + 1, lowestEra("builtin", newest, facts.commitment));
    this.#leaveEtcd(forBuiltin(facts, { ...newest, list }, era));
    this.inner.tick();
  }
}
