import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { PeerIdentity } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { maySend } from "./frame-roles.ts";
import { limits } from "./limits.ts";
import { Link, socketOptions } from "./link.ts";
import { tickMs } from "./ticker.ts";

const peer: PeerIdentity = {
  version: 1,
  oldestVersion: 1,
  clusterId: "test",
  role: "agent",
  nodeId: "reader",
  instance: "00000000-0000-4000-8000-000000000000",
  voter: null,
  votersDigest: "",
  boot: 1,
  programVersion: "1",
  timing: { heartbeatMs: 200, election: null },
  nonce: "",
  kid: null,
};

let http: Server;
let reader: WebSocket;
let link: Link;
let dropped: string[];
let ended: string[];
let received: string[];

beforeEach(async () => {
  dropped = [];
  ended = [];
  received = [];
  http = createServer();
  const sockets = new WebSocketServer({ ...socketOptions, server: http });
  const connected = new Promise<WebSocket>((resolve) => sockets.once("connection", resolve));
  await new Promise<void>((resolve) => http.listen(0, "127.0.0.1", resolve));
  reader = new WebSocket(`ws://127.0.0.1:${(http.address() as AddressInfo).port}/`);
  reader.on("error", () => undefined);
  const socket = await connected;
  link = new Link(socket, { peer, localRole: "server", direction: "in", now: () => performance.now() });
  const onDrop = (what: string): void => void dropped.push(what);
  link.listen(
    {
      onFrame: ({ type }) => void received.push(type),
      defers: (message) => message.includes("clock_query"),
      onPing: () => undefined,
      onDrop,
      onEnd: (end) => void ended.push(end),
    },
    1_000,
  );
});
afterEach(() => {
  reader.terminate();
  link.end("closed_here");
  http.close();
});

const text = (name: string): string => JSON.stringify({ name, pad: "x".repeat(100_000) });

/** Sends until the socket takes no more and frames wait in the queue. */
function fill(): void {
  for (let index = 0; link.view().waitingBytes < limits.socketBytes && index < 1_000; index += 1)
    link.sendMessage("membership", text(`fill-${index}`));
}

describe("a link to a peer that stops reading", () => {
  it("holds at most two mebibytes, drops reports first and keeps the newest status alone", async () => {
    const names: string[] = [];
    reader.on("message", (data) => names.push(String(JSON.parse(data.toString()).name)));
    reader.pause();
    fill();
    for (let index = 0; index < 50; index += 1) link.sendMessage("report", text(`report-${index}`));
    for (let index = 0; index < 50; index += 1) link.sendMessage("status", text(`status-${index}`));
    link.sendMessage("vote", text("vote"));
    const { waitingBytes } = link.view();
    expect(waitingBytes).toBeGreaterThan(limits.socketBytes);
    expect(waitingBytes).toBeLessThanOrEqual(limits.socketBytes + limits.queueBytes + 1024);
    expect(dropped.filter((what) => what === "unsent_report").length).toBeGreaterThan(30);
    expect(dropped.filter((what) => what === "unsent_status")).toHaveLength(49);
    expect(dropped).not.toContain("unsent_vote");
    expect(link.takeGap("status")).toBe(false);

    reader.resume();
    await vi.waitFor(() => {
      link.tick();
      expect([link.view().waitingBytes, names.at(-1)]).toEqual([0, "report-49"]);
    });
    const after = names.slice(names.indexOf("vote") + 1).filter((name) => !name.startsWith("fill-"));
    expect(after[0]).toBe("status-49");
    expect(after.slice(1).every((name) => name.startsWith("report-"))).toBe(true);
    // The peer missed some, and needs all data once.
    expect([link.takeGap("status"), link.takeGap("status"), link.takeGap("report")]).toEqual([
      true,
      false,
      true,
    ]);
  });

  it("is cut after five seconds in which the peer took no data, and not one tick earlier", () => {
    reader.pause();
    fill();
    // The first tick still counts what the buffers of the system took.
    link.tick();
    for (let tick = 1; tick < limits.stuckMs / tickMs; tick += 1) link.tick();
    expect(ended).toEqual([]);
    link.tick();
    expect(ended).toEqual(["slow_peer"]);
  });
});

it("disconnects an agent that sends a frame that is reserved for servers", async () => {
  for (const type of [
    "propose",
    "election",
    "verdict",
    "view_part",
    "change_servers",
    "forget_nodes",
    "usage",
  ] as const)
    expect([maySend("server", "server", type), maySend("agent", "server", type)], type).toEqual([
      true,
      false,
    ]);
  await vi.waitFor(() => expect(reader.readyState).toBe(reader.OPEN));
  reader.send(JSON.stringify({ type: "propose", id: 1, proposal: "{}" }));
  await vi.waitFor(() => expect(ended).toEqual(["role"]));
});

describe("a deferred message", () => {
  const query = '{"type":"clock_query","askedAt":1}';
  async function defer(message = query): Promise<void> {
    await vi.waitFor(() => expect(reader.readyState).toBe(reader.OPEN));
    reader.send(message);
    const incarnation = { boot: 1, counter: 0 };
    reader.send(
      JSON.stringify({ type: "heartbeat", seq: 1, incarnation, loopLagMs: 0, epoch: "0.0", leaderId: null }),
    );
    await vi.waitFor(() => expect(received).toEqual(["heartbeat"]));
    received = [];
  }

  it("is read once", async () => {
    await defer();
    link.readDeferred();
    link.readDeferred();
    expect(received).toEqual(["clock_query"]);
  });

  it("is read before any later frame but a heartbeat", async () => {
    await defer();
    reader.send(query);
    reader.send('{"type":"leave"}');
    await vi.waitFor(() => expect(received).toEqual(["clock_query", "clock_query", "leave"]));
  });

  it("is read when the peer closes", async () => {
    await defer();
    reader.close();
    await vi.waitFor(() => expect([received, ended]).toEqual([["clock_query"], ["closed_by_peer"]]));
  });

  it("is dropped when the link is cut, as for a revoked node", async () => {
    await defer();
    link.end("closed_here");
    link.readDeferred();
    expect(received).toEqual([]);
  });

  it("is still validated", async () => {
    await defer('{"type":"clock_query"}');
    link.readDeferred();
    expect([received, ended]).toEqual([[], ["bad_frame"]]);
  });
});
