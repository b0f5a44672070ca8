import { attachmentMark, type Counts, type Link, peerKey } from "@ringrift/mesh-link/internal";
import type { LeaderView } from "@ringrift/protocol";
import { encodeFrame, type Frame } from "@ringrift/protocol/internal";
import type { Elector } from "../elector.ts";
import { deflateView, inflating, maxViewBytes } from "./deflated-view.ts";
import { inSlices, newestOnly } from "./slices.ts";

const partBytes = 64 * 1024;
/** Sent and not yet confirmed. A leader's heartbeat waits behind no more than this, however slow the network is. */
const windowBytes = 4 * partBytes;
/** Without an answer for this long, a part or its answer was dropped. The newest view then begins. */
const patienceMs = 2_000;

type FrameOf<Type> = Extract<Frame, { type: Type }>;
export type ViewPeer = Pick<Link, "peer" | "send" | "sendMessage">;

interface Decided {
  readonly view: LeaderView;
  readonly term: number;
}

interface Deflated {
  readonly id: number;
  readonly term: number;
  readonly bytes: Buffer;
}

/** A view on its way to one server. */
interface Outgoing {
  readonly view: Deflated;
  sent: number;
  taken: number;
  movedAt: number;
  /** The newest one that waits for it. */
  next: Deflated | null;
}

interface Incoming {
  readonly link: ViewPeer;
  readonly id: number;
  readonly bytes: Buffer;
  filled: number;
}

/** Sends the leader's view to the other servers in parts. If deflating, the network or inflating cannot keep up, views are skipped. */
export class ViewExchange {
  readonly #elector: Pick<Elector, "view">;
  readonly #dropped: Pick<Counts, "add">;
  readonly #now: () => number;
  readonly #onView: (view: LeaderView) => void;
  /** Those that get the next view that is deflated. */
  readonly #waiting = new Set<ViewPeer>();
  readonly #outgoing = new WeakMap<ViewPeer, Outgoing>();
  #lastId = 0;
  #incoming: Incoming | null = null;
  #heard: LeaderView | null = null;

  /** @param now monotonic milliseconds */
  constructor(
    elector: Pick<Elector, "view">,
    dropped: Pick<Counts, "add">,
    now: () => number,
    onView: (view: LeaderView) => void,
  ) {
    this.#elector = elector;
    this.#dropped = dropped;
    this.#now = now;
    this.#onView = onView;
  }

  /** As the leader of `term`. */
  send(links: readonly ViewPeer[], view: LeaderView, term: number): void {
    for (const link of links) this.#waiting.add(link);
    if (this.#waiting.size > 0) this.#deflate({ view, term });
  }

  /** @param message the frame as it came */
  receive(link: ViewPeer, frame: FrameOf<"view_part" | "view_taken">, message: string | Buffer): void {
    if (frame.type === "view_taken") this.#hearTaken(link, frame);
    else this.#hearPart(link, frame, attachmentOf(message));
  }

  readonly #deflate = newestOnly(async ({ view, term }: Decided) => {
    const links = [...this.#waiting];
    this.#waiting.clear();
    const bytes = await deflateView(view);
    this.#lastId += 1;
    if (bytes === null) this.#dropped.add("sent_view_too_large");
    else for (const link of links) this.#offer(link, { id: this.#lastId, term, bytes });
  });

  #offer(link: ViewPeer, view: Deflated): void {
    const before = this.#outgoing.get(link);
    const movedAt = this.#now();
    if (before !== undefined && movedAt - before.movedAt < patienceMs) {
      before.next = view;
      return;
    }
    if (before !== undefined) this.#dropped.add("unconfirmed_view");
    const outgoing = { view, sent: 0, taken: 0, movedAt, next: null };
    this.#outgoing.set(link, outgoing);
    this.#sendParts(link, outgoing);
  }

  #sendParts(link: ViewPeer, outgoing: Outgoing): void {
    const { id, term, bytes } = outgoing.view;
    while (outgoing.sent < Math.min(bytes.length, outgoing.taken + windowBytes)) {
      const from = outgoing.sent;
      const part = bytes.subarray(from, from + partBytes);
      outgoing.sent += part.length;
      link.sendMessage("view", attach({ type: "view_part", term, id, from, bytes: bytes.length }, part));
    }
  }

  #hearTaken(link: ViewPeer, { id, to }: FrameOf<"view_taken">): void {
    const outgoing = this.#outgoing.get(link);
    if (outgoing?.view.id !== id) return;
    outgoing.taken = to;
    outgoing.movedAt = this.#now();
    if (to < outgoing.view.bytes.length) this.#sendParts(link, outgoing);
    else {
      this.#outgoing.delete(link);
      if (outgoing.next !== null) this.#offer(link, outgoing.next);
    }
  }

  #hearPart(link: ViewPeer, { term, id, from, bytes }: FrameOf<"view_part">, part: Buffer): void {
    const to = from + part.length;
    // Also for a part that is of no use, so that the next view need not wait.
    link.send({ type: "view_taken", id, to });
    if (!this.#leads(link, term)) {
      this.#dropped.add("stale_leader_view");
      return;
    }
    if (from === 0 && bytes <= maxViewBytes)
      this.#incoming = { link, id, bytes: Buffer.allocUnsafe(bytes), filled: 0 };
    const incoming = this.#incoming;
    if (
      incoming?.link !== link ||
      incoming.id !== id ||
      incoming.filled !== from ||
      to > incoming.bytes.length
    ) {
      this.#dropped.add("stray_view_part");
      return;
    }
    incoming.filled += part.copy(incoming.bytes, from);
    if (to < incoming.bytes.length) return;
    this.#incoming = null;
    this.#inflate({ link, term, bytes: incoming.bytes });
  }

  readonly #inflate = newestOnly(async (came: { link: ViewPeer; term: number; bytes: Buffer }) => {
    const inflated = await inSlices(inflating(came.bytes, this.#heard));
    const { leader, epoch } = this.#elector.view();
    if (inflated === null) this.#dropped.add("unreadable_view");
    // The last view of a leader that has just gone is the best that the next one can begin with.
    else if (leader === null ? epoch.term < came.term : !this.#leads(came.link, came.term))
      this.#dropped.add("stale_leader_view");
    else {
      if (inflated.unread > 0) this.#dropped.add("unreadable_in_view");
      this.#heard = inflated.view;
      this.#onView(inflated.view);
    }
  });

  #leads({ peer }: ViewPeer, term: number): boolean {
    const { leader, epoch } = this.#elector.view();
    return peerKey(peer) === leader && term === epoch.term;
  }
}

function attach(frame: Frame, attachment: Buffer): Buffer {
  return Buffer.concat([Buffer.of(attachmentMark), Buffer.from(`${encodeFrame(frame)}\n`), attachment]);
}

function attachmentOf(message: string | Buffer): Buffer {
  const hasOne = typeof message !== "string" && message[0] === attachmentMark;
  return hasOne ? message.subarray(message.indexOf("\n") + 1) : Buffer.alloc(0);
}
