import { compareStamps, majority, startList } from "@ringrift/consensus/internal";
import { planBuiltin } from "../src/backend/builtin-plan.ts";
import type { Backend, ClusterState, Commitment, Peer } from "../src/backend/cluster-state.ts";
import { type EtcdFacts, planEtcd, storedState } from "../src/backend/etcd-plan.ts";
import type { StoreChange, StoreContent } from "../src/backend/store.ts";

export interface ModelServer {
  readonly voter: string;
  uses: Backend;
  isActive: boolean;
  state: ClusterState;
  commitment: Commitment | null;
}

export const emptyEtcd: StoreContent = {
  id: "1",
  prefix: "/ringrift/test/",
  leader: null,
  list: null,
  listRevision: 0,
  value: "",
  isInvalid: false,
  revision: 0,
};

/** Runs the real migration plans over ideal backends. The cluster starts with the built-in election. */
export class MigrationModel {
  readonly servers: readonly ModelServer[];
  etcd: StoreContent = emptyEtcd;
  /** The value after the last acknowledged change. */
  acknowledged = "0";
  #revision = 0;

  constructor(count: number) {
    const entries = Array.from({ length: count }, (_, index) => ({
      voter: `s${index + 1}`,
      url: `ws://10.0.0.${index + 1}/mesh`,
    }));
    const list = { ...startList(entries), origin: "s1 5", term: 5 };
    const state: ClusterState = {
      from: "builtin",
      list,
      copy: { term: 5, version: 1, value: this.acknowledged },
    };
    this.servers = entries.map(({ voter }) => ({
      voter,
      uses: "builtin",
      isActive: true,
      state,
      commitment: null,
    }));
  }

  restart(server: ModelServer, uses: Backend): void {
    server.uses = uses;
    server.isActive = uses === "builtin" && server.state.from === "builtin" && server.commitment === null;
  }

  facts(server: ModelServer, reached: readonly ModelServer[] = this.servers): EtcdFacts {
    const announce = ({ commitment, ...peer }: ModelServer): Peer => ({
      ...peer,
      store: peer.uses === "etcd" ? this.etcd.id : null,
      committedEra: commitment?.to === peer.uses ? commitment.era : null,
    });
    return {
      ...server,
      self: server.voter,
      configured: server.state.list.servers,
      peers: reached.filter((peer) => peer !== server).map(announce),
      clockTerm: 100,
      nameOf: (voter) => voter,
      content: this.etcd,
      address: { voter: server.voter, url: "ws://10.0.0.9/mesh" },
      hasUsedEtcd: false,
      hasSeenCluster: false,
      rejecting: [],
      waitedMs: 0,
      aliases: [],
    };
  }

  /** One step of a waiting server. */
  step(server: ModelServer, reached: readonly ModelServer[] = this.servers): void {
    if (server.isActive) return;
    const plan = (server.uses === "etcd" ? planEtcd : planBuiltin)(this.facts(server, reached));
    if (plan.type === "commit") server.commitment = { to: server.uses, era: plan.era };
    else if (plan.type === "start")
      Object.assign(server, { state: plan.state ?? server.state, commitment: null, isActive: true });
    else if (plan.type !== "wait") this.#store(plan.change);
  }

  migrate(uses: Backend): void {
    for (const server of this.servers) if (server.uses !== uses) this.restart(server, uses);
    for (let round = 0; round < 6; round += 1) for (const server of this.servers) this.step(server);
  }

  /** The servers among `reached` that can elect a leader with the backend; none if they are too few. */
  electing(uses: Backend, reached: readonly ModelServer[] = this.servers): readonly ModelServer[] {
    const active = reached.filter((server) => server.isActive && server.uses === uses);
    return uses === "etcd" || active.length >= majority(this.servers.length) ? active : [];
  }

  /** Elects a leader among `reached` and makes a change. Returns the value that the leader found, or null without a leader. */
  change(reached: readonly ModelServer[] = this.servers): string | null {
    const value = String(Number(this.acknowledged) + 1);
    const [leader] = this.electing("etcd", reached);
    if (leader !== undefined) {
      const found = this.etcd.value;
      this.#store({ list: this.etcd.list ?? leader.state.list, value });
      leader.state = storedState(this.etcd) ?? leader.state;
      this.acknowledged = value;
      return found;
    }
    const voters = this.electing("builtin", reached);
    const [newest] = voters.map(({ state }) => state).toSorted((a, b) => compareStamps(b.copy, a.copy));
    if (newest === undefined) return null;
    const term = newest.copy.term + 1;
    for (const voter of voters)
      voter.state = { ...newest, list: { ...newest.list, term }, copy: { term, version: 1, value } };
    this.acknowledged = value;
    return newest.copy.value;
  }

  #store({ list, value }: StoreChange): void {
    this.#revision += 1;
    const isNew = value !== undefined && value !== this.etcd.value;
    this.etcd = { ...this.etcd, list, ...(isNew && { value, revision: this.#revision }) };
  }
}
