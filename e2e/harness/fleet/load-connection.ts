import { randomBytes, randomUUID } from "node:crypto";
import {
  decodeFrame,
  encodeFrame,
  type Frame,
  frameVersion,
  isRefused,
  oldestFrameVersion,
} from "@ringrift/protocol/internal";
import { WebSocket } from "ws";

/** The connection of a simulated agent to one server. */
export interface LoadConnection {
  readonly nodeId: string;
  readonly boot: number;
  readonly socket: WebSocket;
  /** The newest protocol version of the server. */
  seq: number;
}

/** Resolves once the server has welcomed the agent; rejects when the socket closes before that. */
function connect(url: string, nodeId: string, boot: number, heartbeatMs: number): Promise<LoadConnection> {
  return new Promise((resolve, reject) => {
    const socket = new WebSocket(url, { perMessageDeflate: false });
    const say = (frame: Frame): void => socket.send(encodeFrame(frame));
    socket.on("open", () =>
      say({
        type: "hello",
        version: frameVersion,
        oldestVersion: oldestFrameVersion,
        clusterId: "ringrift",
        role: "agent",
        nodeId,
        instance: randomUUID(),
        voter: null,
        votersDigest: "",
        boot,
        programVersion: "bench",
        timing: { heartbeatMs, election: null },
        nonce: randomBytes(32).toString("hex"),
        kid: null,
      }),
    );
    const onMessage = (data: unknown): void => {
      const frame = decodeFrame(String(data));
      if (isRefused(frame)) socket.close();
      else if (frame.type === "challenge") {
        say({ type: "proof", mac: null });
      } else if (frame.type === "welcome") {
        // What comes after the welcome is read off the socket and left alone.
        socket.off("message", onMessage);
        socket.resume();
        resolve({ nodeId, boot, socket, seq: 0 });
      }
    };
    socket.on("message", onMessage);
    socket.on("error", () => undefined);
    socket.on("close", () => reject(new Error(`${nodeId} was not welcomed`)));
  });
}

/** Asks again where the server takes no more for the moment, as a real agent does. */
export async function connectInTime(
  url: string,
  nodeId: string,
  boot: number,
  heartbeatMs: number,
): Promise<LoadConnection> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await connect(url, nodeId, boot, heartbeatMs);
    } catch (error) {
      if (attempt === 10) throw error;
      await new Promise((resolve) => {
        setTimeout(resolve, Math.random() * 1_000);
      });
    }
  }
}

export function sendHeartbeat(agent: LoadConnection): void {
  agent.seq += 1;
  const incarnation = { boot: agent.boot, counter: 0 };
  const frame = {
    type: "heartbeat",
    seq: agent.seq,
    incarnation,
    loopLagMs: 0,
    epoch: "0.0",
    leaderId: null,
  };
  agent.socket.send(encodeFrame(frame as Frame));
}
