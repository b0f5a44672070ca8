// core: pure

import type { NodeRole } from "@ringrift/protocol";
import type { Frame } from "@ringrift/protocol/internal";
import { limits, type Rate } from "../limits.ts";
import { TokenBucket } from "./token-bucket.ts";

/** What is counted apart: a peer that floods with one kind keeps its allowance of the others. */
export type FrameKind =
  | "vote"
  | "lead"
  | "heartbeat"
  | "membership"
  | "view"
  | "proposal"
  | "status"
  | "report"
  | "history"
  | "clock"
  | "question";

const MiB = 1024 * 1024;

/**
 * What a peer may send. The other servers pass on the reports of all their agents; an agent sends only its own.
 * `frames` and `bytes` are checked before a frame is read, the kinds after.
 */
const rates: Readonly<Record<NodeRole, Readonly<Record<FrameKind | "frames" | "bytes", Rate>>>> = {
  server: {
    frames: { perSecond: 20_000, burst: 40_000 },
    bytes: { perSecond: 64 * MiB, burst: 128 * MiB },
    vote: { perSecond: 10, burst: 40 },
    lead: { perSecond: 50, burst: 100 },
    heartbeat: { perSecond: 5, burst: 20 },
    membership: { perSecond: 50, burst: 500 },
    view: { perSecond: 1_000, burst: 2_000 },
    proposal: { perSecond: 10, burst: 50 },
    status: { perSecond: 50, burst: 200 },
    report: { perSecond: 20_000, burst: 40_000 },
    history: { perSecond: 200, burst: 2_000 },
    clock: { perSecond: 1, burst: 10 },
    question: { perSecond: 100, burst: 200 },
  },
  agent: {
    frames: { perSecond: 150, burst: 300 },
    bytes: { perSecond: MiB, burst: 2 * MiB },
    vote: { perSecond: 0, burst: 0 },
    lead: { perSecond: 0, burst: 0 },
    heartbeat: { perSecond: 5, burst: 20 },
    membership: { perSecond: 0, burst: 0 },
    view: { perSecond: 0, burst: 0 },
    proposal: { perSecond: 0, burst: 0 },
    status: { perSecond: 0, burst: 0 },
    report: { perSecond: 10, burst: 60 },
    history: { perSecond: 60, burst: 200 },
    clock: { perSecond: 1, burst: 10 },
    question: { perSecond: 100, burst: 200 },
  },
};

/** `excess`: the peer had too many of its frames dropped, and its link should end. */
export type Admission = "admitted" | "dropped" | "excess";

/** The token buckets of one link. */
export class FrameBudget {
  readonly #rates: (typeof rates)[NodeRole];
  readonly #buckets = new Map<FrameKind, TokenBucket>();
  readonly #frames: TokenBucket;
  readonly #bytes: TokenBucket;
  readonly #excess: TokenBucket;
  readonly #openedAt: number;

  /** @param heartbeatMs the interval of the cluster; more than five times as many heartbeats are too many */
  constructor(from: NodeRole, heartbeatMs: number, now: number) {
    const often = { perSecond: Math.max(1, 5_000 / heartbeatMs), burst: 20 };
    this.#rates = { ...rates[from], heartbeat: often };
    this.#frames = new TokenBucket(rates[from].frames, now);
    this.#bytes = new TokenBucket(rates[from].bytes, now);
    this.#excess = new TokenBucket(limits.excess, now);
    this.#openedAt = now;
  }

  /** Before a frame is read: is there room for one more, of so many bytes? */
  admitUnread(bytes: number, now: number): Admission {
    const admitted = this.#frames.take(now) && (bytes === 0 || this.#bytes.take(now, bytes));
    return admitted ? "admitted" : this.#drop(now);
  }

  /** Once a packed frame is text again, which may be far longer than the message was. */
  admitBytes(bytes: number, now: number): Admission {
    return this.#bytes.take(now, bytes) ? "admitted" : this.#drop(now);
  }

  admit(frame: Frame, now: number): Admission {
    const kind = kindOf(frame);
    return kind === null || this.#take(kind, now) ? "admitted" : this.#drop(now);
  }

  #take(kind: FrameKind, now: number): boolean {
    let bucket = this.#buckets.get(kind);
    if (bucket === undefined) {
      bucket = new TokenBucket(this.#rates[kind], this.#openedAt);
      this.#buckets.set(kind, bucket);
    }
    return bucket.take(now);
  }

  #drop(now: number): Admission {
    return this.#excess.take(now) ? "dropped" : "excess";
  }
}

/** How a frame is counted and how urgent it is; null for `leave` and for frames of the handshake. */
export function kindOf(frame: Frame): FrameKind | null {
  switch (frame.type) {
    case "election":
      return frame.message.type === "lead" || frame.message.type === "lead_reply" ? "lead" : "vote";
    case "heartbeat":
    case "status":
    case "report":
    case "history":
      return frame.type;
    case "audit":
    case "usage":
      return "history";
    case "packed_report":
    case "report_update":
      return "report";
    case "observations":
    case "verdict":
    case "node_revision":
    case "backend":
    case "view_age":
    case "node_list":
    case "forget_nodes":
      return "membership";
    case "view_part":
    case "view_taken":
      return "view";
    case "propose":
    case "proposed":
    case "change_servers":
    case "changed_servers":
      return "proposal";
    case "clock_query":
    case "clock_reply":
      return "clock";
    case "ask":
    case "answer":
    case "job_query":
    case "job_reply":
      return "question";
    default:
      return null;
  }
}
