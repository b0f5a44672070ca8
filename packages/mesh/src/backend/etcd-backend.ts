import { names, votersOf } from "@ringrift/consensus/internal";
import type { ServerAddress } from "@ringrift/mesh-link";
import { errorText } from "@ringrift/protocol/internal";
import type { AgreedView } from "../agreed.ts";
import { leaderCannotStore } from "../elector/disk-errors.ts";
import type { Elector } from "../elector.ts";
import type { ServersChange } from "../mesh.ts";
import { type Announcement, eraOf, isBehind, isSameCluster, newestState } from "./cluster-state.ts";
import { type EtcdFacts, type EtcdPlan, ownState, planEtcd, storedState } from "./etcd-plan.ts";
import { EtcdServerList } from "./etcd-server-list.ts";
import type { Facts } from "./facts.ts";
import { GatedElector, type GateOptions } from "./gated-elector.ts";
import type { ElectorStore, StoreContent } from "./store.ts";

type Write = Extract<EtcdPlan, { change: unknown }>;

const writeRetryMs = 1_000;
/** How long a server stands aside for a successor: in all, and once the leader key is free. */
const yieldMs = { total: 20_000, leaderless: 3_000 };
const writeMessages: Readonly<Record<Write["type"], string>> = {
  create: "created the server list in etcd",
  register: "registered this server in etcd",
  import: "migrated the replicated state and the server list to etcd",
  restore: "etcd has lost data; restored the replicated state and the server list from the servers' copy",
};

/** Registers the server in etcd, brings the cluster's state there if it is missing, and keeps a local copy of it. */
export class EtcdBackend extends GatedElector {
  protected readonly backend = "etcd";
  /** False after creating the cluster, which has had no leader. */
  protected winsAlone = true;
  readonly #store: ElectorStore;
  readonly #address: ServerAddress;
  readonly #serverList: EtcdServerList;
  #hasSeenCluster = false;
  #nextWriteAt = 0;
  #blockedAt = 0;
  #yieldsUntil = Number.NEGATIVE_INFINITY;

  constructor(inner: Elector, store: ElectorStore, address: ServerAddress, options: GateOptions) {
    super(inner, options);
    this.#store = store;
    this.#address = address;
    this.#serverList = new EtcdServerList({
      ...options,
      store,
      address,
      content: () => (this.isActive ? store.content() : null),
      unavailable: () => this.notActive(),
    });
  }

  override async start(onChange: () => void): Promise<void> {
    this.#store.setVoters([]);
    await super.start(onChange);
    // The step comes first, so that listeners never see a value that is outdated or not yet saved.
    await this.inner.start(() => {
      this.step();
      onChange();
    });
  }

  override tick(): void {
    super.tick();
    this.#serverList.tick(this.local.unconfigured);
  }

  override async agree(value: string, over: string): Promise<AgreedView> {
    try {
      // A leader without a copy of a change has to resign, and its successor's disk may be failing too.
      if (this.isActive) this.local.probe();
    } catch (error) {
      throw leaderCannotStore(this.options.mesh.dataDir, error);
    }
    return await super.agree(value, over);
  }

  async changeServers(change: ServersChange): Promise<boolean> {
    await this.#serverList.change(change);
    return true;
  }

  yieldTo(): void {
    this.#yieldsUntil = this.options.now() + yieldMs.total;
    this.step();
  }

  protected announcement(): Pick<Announcement, "store" | "state"> {
    return { store: this.#store.content()?.id ?? null, state: this.local.state };
  }

  protected advance(): void {
    const content = this.#store.content();
    if (this.isActive || content === null || this.problem !== undefined) this.#blockedAt = this.options.now();
    if (!this.isActive) this.#prepare(content);
    else if (content !== null) this.#follow(content);
  }

  #follow(content: StoreContent): void {
    const { self } = this.options;
    const [own, stored] = [this.local.state, storedState(content)];
    const isCurrent =
      own !== null && stored !== null && isSameCluster(own.list, stored.list) && !isBehind(stored, own);
    // A restored list that lacks this server is not a removal.
    if (!isCurrent || (eraOf(stored) > eraOf(own) && names(own.list, self) && !names(stored.list, self))) {
      this.isActive = false;
      this.listenAgain();
      this.#store.setVoters([]);
      return;
    }
    if (content.value !== null) this.local.update(stored);
    this.setList(stored.list);
    const now = this.options.now();
    if (content.leader === null) this.#yieldsUntil = Math.min(this.#yieldsUntil, now + yieldMs.leaderless);
    // A migration relies on the leader having a copy of each change.
    const mayLead = this.canSave && !this.defers() && now >= this.#yieldsUntil;
    this.#store.setVoters(votersOf(stored.list).filter((voter) => voter !== self || mayLead));
  }

  #prepare(content: StoreContent | null): void {
    const facts = this.facts();
    const others = facts.peers.flatMap(({ state }) => state ?? []);
    this.#hasSeenCluster ||= others.length > 0;
    const stored = content && storedState(content);
    const base = content === null ? facts.state : (ownState(facts, content) ?? stored);
    if (base !== null) this.setList(newestState(base, [stored, ...others]).list);
    if (content === null) this.problem = undefined;
    if (content === null || !this.hasListened(facts) || this.options.now() < this.#nextWriteAt) return;
    const plan = planEtcd(this.#etcdFacts(facts, content));
    if (plan.type === "start") {
      this.local.join(plan.state);
      this.problem = undefined;
      this.isActive = true;
      this.#follow(content);
    } else if ("change" in plan) void this.#write(plan, content);
    else this.hold(plan);
  }

  #etcdFacts(facts: Facts, content: StoreContent): EtcdFacts {
    const { self, parts } = this.options;
    const { links, refused, roster } = parts();
    const isAlias = ({ voter, url }: ServerAddress): boolean =>
      voter !== self &&
      !links.has(voter) &&
      (url === this.#address.url || links.serverAt(url)?.voter === self);
    return {
      ...facts,
      content,
      address: this.#address,
      hasUsedEtcd: this.local.hasUsedEtcd,
      hasSeenCluster: this.#hasSeenCluster,
      waitedMs: this.options.now() - this.#blockedAt,
      rejecting: refused.refusingServers().map(({ name }) => name),
      aliases: votersOf({ servers: roster.addresses().filter(isAlias) }),
    };
  }

  async #write({ type, change }: Write, seen: StoreContent): Promise<void> {
    const { mesh, now } = this.options;
    this.#nextWriteAt = Number.POSITIVE_INFINITY;
    try {
      const isWritten = await this.#store.write(change, seen);
      this.#nextWriteAt = 0;
      if (!isWritten) return;
      if (type === "create") this.winsAlone = false;
      const replaces = change.value !== undefined && seen.value !== "" && seen.value !== change.value;
      mesh.log(replaces || type === "restore" ? "warn" : "info", writeMessages[type], {
        servers: change.list.servers.map(({ url }) => url),
        ...(replaces && { previousStateSavedIn: `${seen.prefix}replaced` }),
      });
    } catch (error) {
      this.#nextWriteAt = now() + writeRetryMs;
      const summary = `${mesh.nodeId} cannot write to etcd`;
      const action = `Check the etcd user's permissions and \`etcdctl alarm list\`. Error: ${errorText(error)}`;
      this.hold({ type: "wait", problem: { summary, action } });
    }
  }
}
