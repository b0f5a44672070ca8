import {
  type LocalPeer,
  type MeshLog,
  type RefusalReason,
  refusalLastsMs,
  votersDigest,
} from "@ringrift/mesh-link/internal";
import type { Fault } from "@ringrift/protocol";
import type { PeerIdentity } from "@ringrift/protocol/internal";
import type { MeshElector } from "../elector/mesh-elector.ts";
import type { EventHub } from "../event-hub.ts";
import type { MeshStatus } from "../mesh.ts";
import { refusalFault } from "./refusal-fault.ts";

/** The two servers are set otherwise. Other refusals pass by themselves. */
const ofSettings: ReadonlySet<RefusalReason> = new Set([
  "refused_by_peer",
  "version",
  "cluster",
  "voter_unknown",
  "timing",
  "key",
  "certificate",
]);

/** Outlasts the 5 minutes for which the last report of a stopped agent counts. */
const lockoutSeconds = 310;

interface Claim {
  readonly peer: PeerIdentity;
  readonly reason: RefusalReason;
}

export interface RefusedNodesOptions {
  readonly local: LocalPeer;
  readonly hub: EventHub;
  readonly ballots: MeshElector | null;
  readonly log: MeshLog;
  /** Monotonic milliseconds. */
  readonly now: () => number;
}

/** Tells listeners and the elector of nodes that run, and with which this server can have no connection. */
export class RefusedNodes {
  readonly #options: RefusedNodesOptions;
  /** By voter. */
  readonly #servers = new Map<string, { readonly name: string; readonly at: number }>();
  /** What servers of the list said when this one refused them. Nothing proves it, so it only explains their refusals. */
  readonly #claims = new Map<string, Claim>();

  constructor(options: RefusedNodesOptions) {
    this.#options = options;
  }

  /** This server has refused a connection. */
  incoming(reason: RefusalReason, peer: PeerIdentity | null, address: string): void {
    const { local, hub, ballots } = this.#options;
    if (reason === "address_blocked") hub.refusal({ type: "blocked", address });
    if (peer === null) return;
    if (peer.voter !== null) {
      if (peer.votersDigest === votersDigest(local.voters)) ballots?.hasSameList(peer.voter);
      if (local.voters.includes(peer.voter) && ofSettings.has(reason))
        this.#claims.set(peer.voter, { peer, reason });
      return;
    }
    const fault = this.#faultOf(reason, peer, address);
    // The name of this server itself is refused before the proof.
    const isProven = reason === "duplicate_node" && peer.nodeId !== local.nodeId;
    if (fault !== null) this.#tell(peer.nodeId, isProven ? null : address, fault);
  }

  /**
   * A connection to a server of the list was refused.
   *
   * @param name What people call that server.
   */
  outgoing(voter: string, reason: RefusalReason, peer: PeerIdentity | null, name: string): void {
    const { local, ballots, log, now } = this.#options;
    if (!ofSettings.has(reason) || !local.voters.includes(voter)) return;
    if (reason === "version" && peer !== null) this.#claims.set(voter, { peer, reason });
    else if (!this.refuses(voter))
      log("warn", `${name} rejected this server. Run \`ringrift servers\` to see how to fix it.`);
    this.#servers.set(voter, { name, at: now() });
    ballots?.refusedBy(voter);
  }

  /** Discredits the last report of a disconnected agent, even if it never tries to reconnect. */
  lockedOut(peer: PeerIdentity, reason: RefusalReason, address = "an unknown address"): void {
    const fault = this.#faultOf(reason, peer, address);
    if (fault !== null) this.#tell(peer.nodeId, null, fault, lockoutSeconds);
  }

  refuses(voter: string): boolean {
    return this.refusingServers().some((server) => server.voter === voter);
  }

  claimOf(voter: string): Claim | null {
    return this.#claims.get(voter) ?? null;
  }

  /** The server is connected, or runs no more. */
  forget(voter: string): void {
    this.#servers.delete(voter);
    this.#claims.delete(voter);
  }

  refusingServers(): NonNullable<MeshStatus["refusingServers"]> {
    const since = this.#options.now() - refusalLastsMs;
    const listed = [...this.#servers].filter(([voter]) => this.#options.local.voters.includes(voter));
    return listed.flatMap(([voter, { name, at }]) => (at >= since ? { voter, name } : []));
  }

  #faultOf(reason: RefusalReason, peer: PeerIdentity, address: string): Fault | null {
    const { local } = this.#options;
    const kids = local.credentials.keyring?.keys.map(({ kid }) => kid) ?? [];
    return refusalFault(reason, peer, address, { clusterId: local.clusterId, kids });
  }

  #tell(nodeId: string, address: string | null, fault: Fault, lastsSeconds = refusalLastsMs / 1000): void {
    const refusal = { nodeId, address, fault, lastsSeconds };
    this.#options.hub.refusal({ type: "refused", refusal });
  }
}
