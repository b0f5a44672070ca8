import type { NodeRole } from "@ringrift/protocol";
import {
  decodeFrame,
  encodeFrame,
  type Frame,
  type HeartbeatFrame,
  isRefused,
  maxFrameBytes,
  type PeerIdentity,
  type RefusedFrame,
} from "@ringrift/protocol/internal";
import type { RawData, WebSocket } from "ws";
import { directWriter, readDirectly } from "./direct-frames.ts";
import { maySend } from "./frame-roles.ts";
import type { LinkTrust } from "./handshake/link-trust.ts";
import { type Admission, FrameBudget, type FrameKind, kindOf } from "./limits/frame-budget.ts";
import { limits } from "./limits.ts";
import type { LinkView } from "./link-status.ts";
import { OutQueue } from "./out-queue.ts";
import { inflateFrame, maxInflatedBytes, reportedNode } from "./packed-frame.ts";
import { faultOf, isOfNetwork, type PeerFault } from "./peer-fault.ts";
import { tickMs } from "./ticker.ts";

/** Options of every socket. The library's defaults would take 100 MiB and wait 30 s for a close. */
export const socketOptions = {
  maxPayload: maxFrameBytes,
  maxFragments: limits.fragments,
  maxBufferedChunks: limits.bufferedChunks,
  perMessageDeflate: false,
  closeTimeout: limits.closeMs,
  // Heartbeats do that work. Answers to many pings would pile up for a slow peer.
  autoPong: false,
};

/** Why a link ended, for the log and the counts. */
export type LinkEnd =
  PeerFault | "closed_by_peer" | "closed_here" | "slow_peer" | "silent_peer" | "old_incarnation" | "replaced";

export interface LinkHandlers {
  /** `message`: the frame as it came. */
  readonly onFrame: (frame: Frame, message: string | Buffer) => void;
  /** A frame was dropped, received or sent: its type is unknown, or a limit was reached. */
  readonly onDrop: (what: string) => void;
  /** Whether packed reports of this node are discarded, so that they need not be decoded. */
  readonly ignoresReportsOf?: (nodeId: string) => boolean;
  /** Whether this message waits for `readDeferred`. Only heartbeats overtake it, and it is lost if the link is cut. */
  readonly defers?: (text: string) => boolean;
  /** A ping came: the peer's process runs. */
  readonly onPing: () => void;
  /** Called once. `detail` is for the log. */
  readonly onEnd: (end: LinkEnd, detail: string) => void;
}

export interface LinkFacts {
  readonly peer: PeerIdentity;
  readonly trust?: LinkTrust;
  readonly localRole: NodeRole;
  readonly direction: "in" | "out";
  /** Monotonic milliseconds. */
  readonly now: () => number;
}

const noTrust: LinkTrust = { key: null, ownKid: null, ca: null, issuedAtMs: null };

/** One authenticated connection, whichever side opened it. */
export class Link {
  readonly trust: LinkTrust;
  readonly peer: PeerIdentity;
  readonly direction: "in" | "out";
  /** Monotonic milliseconds. */
  readonly openedAt: number;
  /** Ticks since the last message of the peer: a pause of this process must not count. */
  quietTicks = 0;
  /** True once the peer sent `leave`. */
  left = false;
  readonly #socket: WebSocket;
  readonly #send: (message: string | Buffer, bytes: number) => void;
  readonly #localRole: NodeRole;
  readonly #now: () => number;
  readonly #queue = new OutQueue(limits.queueBytes);
  /** Kinds of frames of which one was dropped from the queue, so that the peer lacks data. */
  readonly #gaps = new Set<FrameKind>();
  #handlers: LinkHandlers | null = null;
  #budget: FrameBudget | null = null;
  #end: LinkEnd | null = null;
  #heartbeat: HeartbeatFrame | null = null;
  #deferred: string | null = null;
  #periodMs = tickMs;
  #isFlushed = true;
  #sentBytes = 0;
  #takenBytes = 0;
  #stuckTicks = 0;

  constructor(socket: WebSocket, { peer, trust = noTrust, localRole, direction, now }: LinkFacts) {
    this.#socket = socket;
    this.#send = direction === "in" ? directWriter(socket) : (message) => socket.send(message);
    this.#localRole = localRole;
    this.#now = now;
    this.peer = peer;
    this.trust = trust;
    this.direction = direction;
    this.openedAt = now();
  }

  /** Starts to hand frames on. `periodMs` is the time between two calls of `tick`. */
  listen(handlers: LinkHandlers, heartbeatMs: number, periodMs: number = tickMs): void {
    this.#periodMs = periodMs;
    this.#handlers = handlers;
    this.#budget = new FrameBudget(this.peer.role, heartbeatMs, this.openedAt);
    this.#socket.on("message", (data: RawData, binary: boolean) => {
      if (this.#takes(lengthOf(data))) this.#receive(binary ? bytesOf(data) : textOf(data));
    });
    this.#socket.on("ping", (data) => {
      if (this.#takes(data.length)) handlers.onPing();
    });
    if (this.direction === "in")
      readDirectly(this.#socket, (text, bytes) => {
        if (!this.#takes(bytes)) return;
        if (text === null) handlers.onPing();
        else this.#receive(text);
      });
    this.#socket.on("error", (error: Error & { code?: string }) =>
      this.end(faultOf(error) ?? (isOfNetwork(error) ? "silent_peer" : "closed_by_peer"), error.message),
    );
    this.#socket.on("close", (code: number) => {
      this.readDeferred();
      this.#finish("closed_by_peer", `close code ${code}`);
    });
  }

  get isOpen(): boolean {
    return this.#end === null && this.#socket.readyState === this.#socket.OPEN;
  }

  /** Sends a frame or queues it. False when the link is ending, or the frame is too large. */
  send(frame: Frame): boolean {
    return this.sendMessage(kindOf(frame), encodeFrame(frame));
  }

  /** `send` for a frame that goes to many peers and is encoded once. */
  sendMessage(kind: FrameKind | null, message: string | Buffer): boolean {
    if (!this.isOpen) return false;
    const bytes = Buffer.byteLength(message);
    if (bytes > maxFrameBytes) {
      this.#handlers?.onDrop("sent_frame_too_large");
      return false;
    }
    this.#isFlushed = false;
    if (this.#queue.isEmpty && this.#socket.bufferedAmount + bytes <= limits.socketBytes) {
      this.#write(message, bytes);
      return true;
    }
    for (const dropped of this.#queue.push({ kind, message, bytes })) {
      this.#handlers?.onDrop(`unsent_${dropped.kind}`);
      if (dropped.kind !== null) this.#gaps.add(dropped.kind);
    }
    return true;
  }

  /** Sends a ping, which shows that this process runs. A slow peer gets none. */
  ping(): void {
    if (this.isOpen && this.#socket.bufferedAmount === 0) this.#socket.ping();
  }

  /** Sends what waits in the queue, and cuts a peer that takes no data for too long. */
  tick(): void {
    this.quietTicks += 1;
    // Most of a server's links have sent nothing since the last tick.
    if (this.#isFlushed) return;
    while (this.#socket.bufferedAmount < limits.socketBytes / 2) {
      const next = this.#queue.shift();
      if (next === null) break;
      this.#write(next.message, next.bytes);
    }
    const waiting = this.#socket.bufferedAmount;
    const taken = this.#sentBytes - waiting;
    this.#stuckTicks = waiting > 0 && taken <= this.#takenBytes ? this.#stuckTicks + 1 : 0;
    this.#takenBytes = taken;
    this.#isFlushed = waiting === 0 && this.#queue.isEmpty;
    if (this.#stuckTicks * this.#periodMs >= limits.stuckMs) this.end("slow_peer", `${waiting} bytes queued`);
  }

  /** Handles the deferred message, if there is one. */
  readDeferred(): void {
    const text = this.#deferred;
    this.#deferred = null;
    if (text !== null) this.#read(text);
  }

  /** The link as the status shows it. */
  view(): LinkView {
    const { nodeId, role, kid } = this.peer;
    const seconds = (sinceMs: number): number => Math.max(0, sinceMs) / 1000;
    return {
      peer: nodeId,
      role,
      direction: this.direction,
      kid,
      sinceSeconds: seconds(this.#now() - this.openedAt),
      heardSeconds: seconds(this.quietTicks * this.#periodMs),
      says: saidBy(this.#heartbeat),
      waitingBytes: this.#socket.bufferedAmount + this.#queue.bytes,
    };
  }

  /** True once when frames of the kind were dropped and there is room again: send all data. */
  takeGap(kind: FrameKind): boolean {
    return this.#queue.isEmpty && this.#gaps.delete(kind);
  }

  /** Cuts the link at once: a peer that hangs would not answer a close frame. */
  end(end: LinkEnd, detail = ""): void {
    if (this.#end !== null) return;
    this.#socket.terminate();
    this.#finish(end, detail);
  }

  /** Lets sent frames go out, then closes; the socket is cut after half a second. */
  close(): void {
    if (this.#end !== null) return;
    this.#socket.close(1000);
    this.#finish("closed_here", "");
  }

  #write(message: string | Buffer, bytes: number): void {
    this.#sentBytes += bytes;
    this.#send(message, bytes);
  }

  #receive(message: string | Buffer): void {
    const isText = typeof message === "string";
    if (isText && message.startsWith('{"type":"heartbeat"')) {
      this.#read(message);
      return;
    }
    this.readDeferred();
    if (isText && this.#handlers?.defers?.(message)) this.#deferred = message;
    else this.#read(message);
  }

  #read(message: string | Buffer): void {
    if (this.#end !== null || this.#budget === null) return;
    const frame = typeof message === "string" ? decodeFrame(message) : this.#unpack(message);
    if (frame === null) return;
    if (isRefused(frame)) {
      if (frame.refused === "unknown_type") this.#handlers?.onDrop("unknown_type");
      else this.end("bad_frame", `${frame.refused} ${frame.detail}`);
    } else if (frame.type === "refused") this.end("closed_by_peer", "peer rejected the handshake");
    else if (!maySend(this.peer.role, this.#localRole, frame.type)) this.end("role", frame.type);
    else if (this.#isAdmitted(this.#budget.admit(frame, this.#now())) && !this.#isReplay(frame))
      this.#handlers?.onFrame(frame, message);
  }

  /** Null for a message beyond the limits of the peer, and for an ignored report. */
  #unpack(message: Buffer): Frame | RefusedFrame | null {
    const text = inflateFrame(message);
    if (text === null) return { refused: "not_json", detail: "binary message contains no frame" };
    // What it takes to read counts as well as what came over the wire.
    const admission = this.#budget?.admitBytes(text.length, this.#now()) ?? "dropped";
    if (!this.#isAdmitted(admission)) return null;
    const nodeId = reportedNode(text);
    if (nodeId !== undefined && this.#handlers?.ignoresReportsOf?.(nodeId)) return null;
    return decodeFrame(text, maxInflatedBytes);
  }

  /** Notes that a message or ping has arrived. False if it must not be read. */
  #takes(bytes: number): boolean {
    if (this.#end !== null || this.#budget === null) return false;
    // An empty ping after a whole tick of silence is far below the rate limit.
    const isFree = bytes === 0 && this.quietTicks > 1;
    this.quietTicks = 0;
    return isFree || this.#isAdmitted(this.#budget.admitUnread(bytes, this.#now()));
  }

  #isAdmitted(admission: Admission): boolean {
    if (admission === "admitted") return true;
    this.#handlers?.onDrop("rate_limit");
    if (admission === "excess") this.end("flood", "frame rate limit exceeded");
    return false;
  }

  #isReplay(frame: Frame): boolean {
    if (frame.type !== "heartbeat") return false;
    const replayed = this.#heartbeat !== null && frame.seq <= this.#heartbeat.seq;
    if (replayed) this.#handlers?.onDrop("replayed");
    else this.#heartbeat = frame;
    return replayed;
  }

  #finish(end: LinkEnd, detail: string): void {
    if (this.#end !== null) return;
    this.#end = end;
    this.#handlers?.onEnd(end, detail);
  }
}

function saidBy(heartbeat: HeartbeatFrame | null): LinkView["says"] {
  if (heartbeat === null) return null;
  const { leaderId, epoch, quorum = null } = heartbeat;
  return { leaderId, epoch, quorum };
}

/** The text of a received message. */
export function textOf(data: RawData): string {
  return bytesOf(data).toString("utf8");
}

function bytesOf(data: RawData): Buffer {
  if (Array.isArray(data)) return Buffer.concat(data);
  return Buffer.isBuffer(data) ? data : Buffer.from(data);
}

function lengthOf(data: RawData): number {
  if (Array.isArray(data)) return data.reduce((sum, part) => sum + part.length, 0);
  return data.byteLength;
}
