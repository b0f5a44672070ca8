import {
  decodeFrame,
  encodeFrame,
  type Frame,
  type FrameType,
  isRefused,
  type PeerIdentity,
} from "@ringrift/protocol/internal";
import type { RawData, WebSocket } from "ws";
import type { CertifiedPeer } from "../credentials/mesh-tls.ts";
import { limits } from "../limits.ts";
import { Link, textOf } from "../link.ts";
import { faultOf } from "../peer-fault.ts";
import {
  certificateProblem,
  claimProblem,
  identityFor,
  isNewToList,
  knowsKey,
  type LocalPeer,
  type Parties,
  proofHolds,
  prove,
  type RefusalReason,
} from "./auth.ts";
import { isRevoked, keyringOf, type LinkTrust, peerKeyOf, trustedCa } from "./link-trust.ts";

export interface HandshakeClock {
  /** Monotonic milliseconds. */
  readonly now: () => number;
  /** Milliseconds since 1970, for the expiry of keys. */
  readonly wallMs: () => number;
}

/** The outcome of a handshake: exactly one of the two is called, once. */
export interface HandshakeHandlers {
  readonly onLink: (link: Link) => void;
  /** `refusedBy`: the node id of a server that refuses this one, where it says it. */
  readonly onRefused: (
    reason: RefusalReason | "closed",
    peer: PeerIdentity | null,
    refusedBy?: string,
  ) => void;
}

/** What decides about a handshake. */
export interface HandshakeTerms {
  readonly local: LocalPeer;
  readonly clock: HandshakeClock;
  /** What the peer's certificate proves; asked once the connection stands. */
  readonly certified: () => CertifiedPeer | null;
  /** The `notBefore` of an inbound client certificate, in milliseconds since 1970. */
  readonly issuedAtMs?: number | null;
  /** The oldest version that the hello offers, by default the oldest supported one. Unsupported peers are still refused. */
  readonly oldestVersion?: number;
  /** Decides about a peer that has proved who it is; null admits it. */
  readonly admit: (peer: PeerIdentity) => RefusalReason | null;
}

/** The accepting side: hello in, challenge out, proof in, welcome out. */
export function acceptHandshake(
  socket: WebSocket,
  { local, clock, certified, admit, issuedAtMs = null }: HandshakeTerms,
  handlers: HandshakeHandlers,
): void {
  const ca = trustedCa(local, "in");
  const onHello: Step = (frame) => {
    if (frame.type !== "hello") return refusal("bad_frame");
    const unproven =
      certificateProblem(local, frame, certified(), frame.voter) ??
      (knowsKey(keyringOf(local), frame, clock.wallMs()) ? null : "key");
    const claim = claimProblem(local, frame);
    // With these credentials it would get the name in a challenge too.
    if (
      unproven === null &&
      claim !== null &&
      (claim === "voter_unknown" || frame.instance === local.instance)
    )
      return { ...refusal(claim, frame), reply: { type: "refused", nodeId: local.nodeId } };
    // A refusal has no reason, so the peer would report a wrong key. An unsigned challenge shows it the version mismatch.
    if (
      unproven === null &&
      claim === "version" &&
      frame.clusterId === local.clusterId &&
      !isRevoked(local, frame, issuedAtMs)
    ) {
      const reply = { type: "challenge", ...identityFor(local, clock.wallMs(), frame), mac: null } as const;
      return { ...refusal(claim, frame), reply };
    }
    const problem = isRevoked(local, frame, issuedAtMs) ? "revoked" : (claim ?? unproven);
    if (problem !== null) return refusal(problem, frame);
    const parties = { dialer: frame, acceptor: identityFor(local, clock.wallMs(), frame) };
    const mac = prove(keyringOf(local), parties, "acceptor", clock.wallMs());
    talk.say({ type: "challenge", ...parties.acceptor, mac });
    talk.expect((next) => onProof(next, parties));
    return null;
  };
  const onProof = (frame: Frame, parties: Parties): RefusalFacts | null => {
    const peer = parties.dialer;
    if (frame.type === "refused") return refusal("refused_by_peer", peer);
    if (frame.type !== "proof") return refusal("bad_frame", peer);
    if (!proofHolds(keyringOf(local), parties, "dialer", frame.mac, clock.wallMs()))
      return refusal("key", peer);
    const problem = isRevoked(local, peer, issuedAtMs) ? "revoked" : admit(peer);
    if (problem !== null) return refusal(problem, peer);
    talk.say({ type: "welcome" });
    talk.done();
    const trust = {
      key: peerKeyOf(local, peer, clock.wallMs()),
      ownKid: parties.acceptor.kid,
      ca,
      issuedAtMs,
    };
    handlers.onLink(
      new Link(socket, { peer, trust, localRole: local.role, direction: "in", now: clock.now }),
    );
    return null;
  };
  const talk = converse(socket, handlers, onHello);
}

/**
 * The connecting side: hello out, challenge in, proof out, welcome in. `meant` is the server to
 * reach; null for whichever has this address.
 */
export function connectHandshake(
  socket: WebSocket,
  { local, clock, certified, admit, oldestVersion = local.versions.oldest }: HandshakeTerms,
  meant: string | null,
  handlers: HandshakeHandlers,
): void {
  const dialer = { ...identityFor(local, clock.wallMs()), oldestVersion };
  const ca = trustedCa(local, "out");
  const onChallenge: Step = (frame) => {
    if (frame.type === "refused") return { ...refusal("refused_by_peer"), refusedBy: frame.nodeId };
    if (frame.type !== "challenge") return refusal("bad_frame");
    // A server with a new id must hear that the list has its address, or it would lead alone.
    const voter = isNewToList(local, frame) ? null : meant;
    const isMeant = local.role === "agent" || voter === null || frame.voter === voter;
    const problem = isMeant
      ? (claimProblem(local, frame) ?? certificateProblem(local, frame, certified(), voter ?? frame.voter))
      : "wrong_server";
    // The server would report a refusal as a wrong key.
    if (problem === "version") return { ...refusal(problem, frame), reply: null };
    if (problem !== null) return refusal(problem, frame);
    const parties = { dialer, acceptor: frame };
    if (!proofHolds(keyringOf(local), parties, "acceptor", frame.mac, clock.wallMs()))
      return refusal("key", frame);
    const unwanted = admit(frame);
    if (unwanted !== null) return refusal(unwanted, frame);
    talk.say({ type: "proof", mac: prove(keyringOf(local), parties, "dialer", clock.wallMs()) });
    const trust = { key: peerKeyOf(local, frame, clock.wallMs()), ownKid: dialer.kid, ca, issuedAtMs: null };
    talk.expect((next) => onWelcome(next, frame, trust));
    return null;
  };
  const onWelcome = (frame: Frame, acceptor: PeerIdentity, trust: LinkTrust): RefusalFacts | null => {
    if (frame.type === "refused") return refusal("refused_by_peer", acceptor);
    if (frame.type !== "welcome") return refusal("bad_frame", acceptor);
    talk.done();
    handlers.onLink(
      new Link(socket, { peer: acceptor, trust, localRole: local.role, direction: "out", now: clock.now }),
    );
    return null;
  };
  const talk = converse(socket, handlers, onChallenge);
  socket.once("open", () => talk.say({ type: "hello", ...dialer }));
}

interface RefusalFacts {
  readonly reason: RefusalReason;
  readonly peer: PeerIdentity | null;
  /** The last frame to the peer, by default a plain refusal. */
  readonly reply?: Frame | null;
  /** What came with the refusal of the other side. */
  readonly refusedBy?: string | undefined;
}

function refusal(reason: RefusalReason, peer: PeerIdentity | null = null): RefusalFacts {
  return { reason, peer };
}

/** Takes the next frame; an answer other than null ends the handshake. */
type Step = (frame: Frame) => RefusalFacts | null;

interface Conversation {
  readonly say: (frame: Frame) => void;
  readonly expect: (next: Step) => void;
  /** No refusal and no time-out any more. */
  readonly done: () => void;
}

const handshakeFrames: ReadonlySet<FrameType> = new Set([
  "hello",
  "challenge",
  "proof",
  "welcome",
  "refused",
]);

const ignore = (): void => undefined;

// Until the welcome nothing but small handshake frames is read, within one deadline.
function converse(socket: WebSocket, handlers: HandshakeHandlers, first: Step): Conversation {
  let next: Step = first;
  let over = false;
  const finish = (): boolean => {
    if (over) return false;
    over = true;
    clearTimeout(deadline);
    socket.off("message", onMessage);
    socket.off("close", onClose);
    // An error event without a listener would end the process. This one keeps nothing of the
    // handshake in memory.
    socket.on("error", ignore);
    socket.off("error", onError);
    return true;
  };
  const refuse = ({ reason, peer, reply = { type: "refused" }, refusedBy }: RefusalFacts): void => {
    if (!finish()) return;
    if (socket.readyState === socket.OPEN) {
      // The peer would take it for a wrong key or certificate, and tell people so.
      if (reason !== "handshake_timeout" && reply !== null) socket.send(encodeFrame(reply));
      socket.close(1008);
    } else socket.terminate();
    handlers.onRefused(reason, peer, refusedBy);
  };
  const read = (data: RawData, binary: boolean): RefusalFacts | null => {
    const text = binary ? "" : textOf(data);
    if (text.length > limits.handshakeFrameLength) return refusal("frame_too_large");
    const frame = decodeFrame(text);
    return isRefused(frame) || !handshakeFrames.has(frame.type) ? refusal("bad_frame") : next(frame);
  };
  const onMessage = (data: RawData, binary: boolean): void => {
    const problem = read(data, binary);
    if (problem !== null) refuse(problem);
  };
  const onClose = (): void => {
    if (finish()) handlers.onRefused("closed", null);
  };
  const deadline = setTimeout(() => refuse(refusal("handshake_timeout")), limits.handshakeMs);
  const onError = (error: Error): void => {
    const fault = faultOf(error);
    if (fault !== null) refuse(refusal(fault));
  };
  socket.on("message", onMessage);
  socket.on("close", onClose);
  socket.on("error", onError);
  return {
    say: (frame) => socket.send(encodeFrame(frame)),
    expect: (step) => {
      next = step;
    },
    done: () => void finish(),
  };
}
