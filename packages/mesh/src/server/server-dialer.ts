import type { ServerAddress } from "@ringrift/mesh-link";
import {
  Connector,
  type HandshakeClock,
  type Link,
  type LinkTable,
  type LocalPeer,
  type MeshLog,
  peerKey,
  type RefusalReason,
  serverBackOff,
} from "@ringrift/mesh-link/internal";
import type { PeerIdentity } from "@ringrift/protocol/internal";

/** An address to connect to. */
export interface DialTarget extends ServerAddress {
  /** False where the voter id is a guess: then whichever server has the address is taken. */
  readonly isSure: boolean;
}

/** What came of the attempts at one address; null before the first answer. */
export type DialOutcome =
  | { readonly peer: PeerIdentity }
  | { readonly refusal: RefusalReason; readonly claimed: PeerIdentity | null }
  | null;

export interface ServerDialerOptions {
  readonly local: LocalPeer;
  readonly clock: HandshakeClock;
  readonly log: MeshLog;
  readonly table: Pick<LinkTable, "of">;
  readonly admit: (peer: PeerIdentity) => RefusalReason | null;
  readonly onLink: (link: Link) => void;
  readonly onHostRefused: (target: DialTarget) => void;
  readonly onRefused: (
    target: DialTarget,
    reason: RefusalReason,
    peer: PeerIdentity | null,
    by?: string,
  ) => void;
}

interface Dial {
  readonly connector: Connector;
  target: DialTarget;
  outcome: DialOutcome;
  /** The host has said that nothing listens there. */
  isTried: boolean;
  /** This server has answered its own call. */
  isOwn: boolean;
  link: Link | null;
}

/** Keeps one connection to each address of other servers. */
export class ServerDialer {
  readonly #options: ServerDialerOptions;
  /** By URL. */
  readonly #dials = new Map<string, Dial>();

  constructor(options: ServerDialerOptions) {
    this.#options = options;
  }

  /** Connects to these addresses from now on. Of two targets with one address the later counts. Open links stay. */
  dial(targets: readonly DialTarget[]): void {
    const wanted = new Map(targets.map((target) => [target.url, target]));
    for (const [url, dial] of this.#dials) {
      const target = wanted.get(url);
      const isSame = target?.voter === dial.target.voter && target.isSure === dial.target.isSure;
      if (target !== undefined && (isSame || dial.link !== null)) dial.target = target;
      else {
        dial.connector.stop();
        this.#dials.delete(url);
      }
    }
    for (const [url, target] of wanted) if (!this.#dials.has(url)) this.#start(target);
  }

  outcomeAt(url: string): DialOutcome {
    return this.#dials.get(url)?.outcome ?? null;
  }

  isOwnAddress(url: string): boolean {
    return this.#dials.get(url)?.isOwn === true;
  }

  /** Whether the host has said that nothing listens there, and no server has answered since. */
  isClosedAt(url: string): boolean {
    const dial = this.#dials.get(url);
    return dial?.isTried === true && dial.outcome === null;
  }

  /** Whether the host of each address has answered, if only that nothing listens. */
  get hasTriedAll(): boolean {
    return [...this.#dials.values()].every(({ isTried, outcome }) => isTried || outcome !== null);
  }

  /** Ends the waits after refusals. */
  retry(): void {
    for (const { connector } of this.#dials.values()) connector.retry();
  }

  linkEnded(link: Link): void {
    for (const dial of this.#dials.values()) {
      if (dial.link !== link) continue;
      dial.link = null;
      dial.outcome = null;
      dial.connector.linkEnded();
    }
  }

  #start(target: DialTarget): void {
    const { local, clock, onLink, onHostRefused, onRefused } = this.#options;
    const connector = new Connector({
      url: target.url,
      voter: () => (dial.target.isSure ? dial.target.voter : null),
      local,
      clock,
      log: this.#options.log,
      backOff: serverBackOff,
      random: Math.random,
      admit: (peer) => this.#admit(dial, peer),
      onLink: (link) => {
        dial.link = link;
        dial.isTried = false;
        dial.isOwn = false;
        dial.outcome = { peer: link.peer };
        onLink(link);
      },
      onConnectionRefused: () => {
        dial.isTried = true;
        onHostRefused(dial.target);
      },
      onPeerRefused: (reason, peer, by) => {
        dial.outcome = { refusal: reason, claimed: peer };
        dial.isOwn = by === local.nodeId;
        if (!dial.isOwn) onRefused(dial.target, reason, peer, by);
      },
    });
    const dial: Dial = { connector, target, outcome: null, isTried: false, isOwn: false, link: null };
    this.#dials.set(target.url, dial);
    connector.start();
  }

  #admit(dial: Dial, peer: PeerIdentity): RefusalReason | null {
    const { table, admit } = this.#options;
    const isReached = table
      .of(peerKey(peer))
      .some((link) => link.direction === "out" && link.peer.instance === peer.instance);
    if (dial.target.voter === peer.voter || !isReached) return admit(peer);
    // A second address of the same server. Their links would replace one another for ever.
    if (dial.target.isSure) return "wrong_server";
    dial.outcome = { peer };
    dial.connector.stop();
    return "duplicate_node";
  }
}
