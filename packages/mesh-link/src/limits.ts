// core: pure

/** An average rate, and how many may come at once. */
export interface Rate {
  readonly perSecond: number;
  readonly burst: number;
}

/** Every limit on what a peer can make this node store, read or do. What exceeds one is dropped or cut, and counted. */
interface Limits {
  /** From the open socket to the welcome, milliseconds. */
  readonly handshakeMs: number;
  /** Longest frame before the welcome, characters. */
  readonly handshakeFrameLength: number;
  /** Sockets between upgrade and welcome at once. */
  readonly pendingHandshakes: number;
  /** Those of one address, so that silent connections from it do not block all others. */
  readonly pendingPerAddress: number;
  /** New sockets of all peers together, so that thousands that come back at once do not stall the leader. */
  readonly accepts: Rate;
  /** A connection beyond them gets a time to try again: so many for each second. */
  readonly retriesPerSecond: number;
  /** Longest wait that is given, milliseconds. Beyond it, peers choose their own. */
  readonly longestRetryAfterMs: number;
  /** Refused handshakes of one address; beyond them it is refused before anything is read. */
  readonly refusalsPerAddress: Rate;
  /** Handshakes that one address closed or did not finish. High, since a thousand slow agents may share an address. */
  readonly hangUpsPerAddress: Rate;
  /** Addresses whose failures are kept; the one that failed longest ago is dropped first. */
  readonly addressesRemembered: number;
  /** Members whose last reported state is kept; the one that changed longest ago is dropped first. */
  readonly membersRemembered: number;
  /** Fragments of one message. */
  readonly fragments: number;
  /** Chunks of one message that may wait to be read. */
  readonly bufferedChunks: number;
  /** Wait for the other side of a close, milliseconds. */
  readonly closeMs: number;
  /** Bytes that may wait in the socket of a peer; the rest waits in the queue, the most urgent first. */
  readonly socketBytes: number;
  /** Bytes that may wait in the queue of a peer, less urgent frames being dropped. */
  readonly queueBytes: number;
  /** A peer that takes nothing of what waits for this long is cut, milliseconds. */
  readonly stuckMs: number;
  /** Dropped frames of a peer; beyond them it is cut. */
  readonly excess: Rate;
  /** Refusals that are logged; all are counted. */
  readonly refusalsLogged: Rate;
  /** Links and members whose changes are logged, each kind on its own: a slow log must not delay the leader. */
  readonly changesLogged: Rate;
  /** Refusals shown in the status, the newest. */
  readonly refusalsShown: number;
  /** Full reports that this server asks its agents for, on behalf of a server that has started. */
  readonly fullReportsAsked: Rate;
  /** Wait for the answer of a server that is to be added, milliseconds. It has half as long again to learn. */
  readonly newServerMs: number;
  /** Wait for the outcome of a change of the list, milliseconds. */
  readonly listOrderMs: number;
  /** Proposals of this server that wait for their outcome. */
  readonly proposalsPending: number;
  /** Proposals of all servers that wait for their turn at the leader. */
  readonly proposalsQueued: number;
  /** Proposals of this server; below what the leader takes on one link. */
  readonly proposals: Rate;
  /** Until a proposal's outcome counts as unknown, milliseconds. */
  readonly proposalMs: number;
  /** Questions of this server that wait for an answer. */
  readonly questionsOpen: number;
  /** Those to one agent. */
  readonly questionsPerAgent: number;
  /** Questions of this server; below what an agent takes on one link. */
  readonly questions: Rate;
  /** Until an agent's answer is given up, milliseconds. */
  readonly questionMs: number;
  /** Questions that an agent carries out at once. */
  readonly answersPending: number;
  /** An answer up to this many bytes is always sent, so that who changed something learns what became of it. */
  readonly shortAnswerBytes: number;
  /** Bytes of an agent's longer answers; below what a server takes on one link, since reports need room too. */
  readonly longAnswers: Rate;
}

export const limits: Limits = {
  handshakeMs: 5_000,
  handshakeFrameLength: 8 * 1024,
  pendingHandshakes: 128,
  pendingPerAddress: 64,
  accepts: { perSecond: 200, burst: 200 },
  retriesPerSecond: 160,
  longestRetryAfterMs: 20_000,
  refusalsPerAddress: { perSecond: 5, burst: 20 },
  hangUpsPerAddress: { perSecond: 20, burst: 1_000 },
  addressesRemembered: 4_096,
  membersRemembered: 40_000,
  fragments: 16,
  bufferedChunks: 256,
  closeMs: 500,
  socketBytes: 1024 * 1024,
  queueBytes: 1024 * 1024,
  stuckMs: 5_000,
  excess: { perSecond: 10, burst: 500 },
  refusalsLogged: { perSecond: 5, burst: 50 },
  changesLogged: { perSecond: 20, burst: 200 },
  refusalsShown: 20,
  fullReportsAsked: { perSecond: 50, burst: 50 },
  newServerMs: 8_000,
  listOrderMs: 24_000,
  proposalsPending: 16,
  proposalsQueued: 32,
  proposals: { perSecond: 10, burst: 40 },
  proposalMs: 5_000,
  questionsOpen: 256,
  questionsPerAgent: 16,
  questions: { perSecond: 50, burst: 100 },
  questionMs: 10_000,
  answersPending: 64,
  shortAnswerBytes: 16 * 1024,
  longAnswers: { perSecond: 512 * 1024, burst: 1024 * 1024 },
};
