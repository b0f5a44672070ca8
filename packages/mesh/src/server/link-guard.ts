import {
  caFingerprints,
  type HandshakeClock,
  isRevoked,
  type Link,
  type LocalPeer,
  ownKeys,
  peerKey,
  peerKeyOf,
  signingKey,
  trustedCa,
} from "@ringrift/mesh-link/internal";
import type { PeerIdentity } from "@ringrift/protocol/internal";
import type { ServerLinks } from "./server-links.ts";

/** An agent that already has new credentials reconnects within this time. */
const reconnectMs = 5000;

/** By the reason with which a new handshake would fail. */
const details = {
  revoked: "the node was revoked",
  key: "its key was removed or has expired",
  refused_by_peer: "its key was replaced",
  certificate: "a CA was removed",
} as const;
type Problem = keyof typeof details;

export interface LinkGuardOptions {
  readonly local: LocalPeer;
  readonly clock: HandshakeClock;
  readonly links: Pick<ServerLinks, "all" | "allOfServers" | "has" | "of">;
  /** An agent was disconnected, and has not returned with valid credentials. */
  readonly onLockedOut: (peer: PeerIdentity, problem: Problem) => void;
}

/** Closes the links whose credentials are no longer valid. */
export class LinkGuard {
  readonly #options: LinkGuardOptions;
  readonly #closed = new Map<Link, { readonly problem: Problem; readonly at: number }>();
  /** Deriving a key for each of thousands of links is expensive, so results are kept until an input changes. */
  #valid = new WeakSet<Link>();
  #inputs: readonly unknown[] = [];

  constructor(options: LinkGuardOptions) {
    this.#options = options;
  }

  check(): void {
    const { local, clock, links, onLockedOut } = this.#options;
    const { keyring, tls, ca } = local.credentials;
    const expired = keyring?.keys.filter(
      ({ notAfterMs }) => notAfterMs !== null && notAfterMs < clock.wallMs(),
    );
    const inputs = [keyring, tls, ca, expired?.length, local.revocations?.()];
    if (inputs.some((input, index) => input !== this.#inputs[index])) this.#valid = new WeakSet();
    this.#inputs = inputs;
    const bundles = new Map<string, readonly string[]>();
    for (const link of links.all().filter((each) => !this.#valid.has(each))) {
      const problem = this.#problemWith(link, bundles);
      if (problem === null) this.#valid.add(link);
      else {
        link.end("closed_here", details[problem]);
        if (link.peer.role === "agent") this.#closed.set(link, { problem, at: clock.now() });
      }
    }
    for (const [link, { problem, at }] of this.#closed) {
      if (problem === "revoked" || links.has(link.peer.nodeId)) this.#closed.delete(link);
      else if (clock.now() - at >= reconnectMs) {
        this.#closed.delete(link);
        onLockedOut(link.peer, problem);
      }
    }
    this.#rekeyServerLinks();
  }

  /** @param bundles Caches the fingerprints of each CA bundle. */
  #problemWith({ peer, trust, direction }: Link, bundles: Map<string, readonly string[]>): Problem | null {
    const { local, clock } = this.#options;
    if (isRevoked(local, peer, trust.issuedAtMs)) return "revoked";
    if (local.credentials.keyring !== null) {
      const key = peerKeyOf(local, peer, clock.wallMs());
      if (key === null || trust.key === null) return "key";
      if (Buffer.compare(key.secret, trust.key.secret) !== 0) return "refused_by_peer";
    }
    const current = trustedCa(local, direction);
    if (trust.ca === null || trust.ca === current) return null;
    // The peer may have renewed its certificate since, so a new handshake decides.
    const [before = [], after = []] = [trust.ca, current ?? ""].map((bundle) => {
      if (!bundles.has(bundle)) bundles.set(bundle, caFingerprints(bundle));
      return bundles.get(bundle);
    });
    return before.every((each) => after.includes(each)) ? null : "certificate";
  }

  /** Redials with a new signing key while the inbound link carries the traffic, so that removing the old key closes nothing. */
  #rekeyServerLinks(): void {
    const { local, clock, links } = this.#options;
    const { keyring } = local.credentials;
    const key = keyring && signingKey(ownKeys(keyring, "server"), clock.wallMs());
    for (const link of key === null ? [] : links.allOfServers())
      if (
        link.direction === "out" &&
        link.trust.ownKid !== key?.kid &&
        links.of(peerKey(link.peer)).length > 1
      )
        link.close();
  }
}
