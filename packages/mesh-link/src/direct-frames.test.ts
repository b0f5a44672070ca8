import type { IncomingMessage } from "node:http";
import { Duplex } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type WebSocket, WebSocketServer } from "ws";
import { directWriter, readDirectly } from "./direct-frames.ts";
import { socketOptions } from "./link.ts";

const upgrade = {
  method: "GET",
  headers: {
    upgrade: "websocket",
    "sec-websocket-version": "13",
    "sec-websocket-key": `${"A".repeat(22)}==`,
  },
} as IncomingMessage;

function frame(firstByte: number, content: string | Buffer = "", mask = [7, 130, 0, 255]): Buffer {
  const payload = Buffer.from(content).map((byte, index) => byte ^ (mask[index % 4] ?? 0));
  const { length } = payload;
  const long = length > 0xffff ? [127, 0, 0, 0, 0, 0, length >> 16] : [126];
  const [short = 0, ...extended] = length < 126 ? [length] : [...long, length >> 8, length];
  const header = [firstByte, short | (mask.length > 0 ? 0x80 : 0), ...extended, ...mask];
  return Buffer.concat([Buffer.from(header), payload]);
}

const ping = frame(0x89);
const text = (content: string | Buffer): Buffer => frame(0x81, content);

/** The socket is in memory, because TCP would not keep the chunks apart. */
async function receive(chunks: readonly Buffer[], isDirect: boolean, waits = true) {
  const socket = new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => done() });
  const server = new WebSocketServer({ ...socketOptions, noServer: true });
  const events: string[] = [];
  let direct = 0;
  const webSocket = await new Promise<WebSocket>((resolve) =>
    server.handleUpgrade(upgrade, socket, Buffer.alloc(0), resolve),
  );
  webSocket.on("message", (data: Buffer, binary) =>
    events.push(`${binary ? "binary" : "text"} ${data.length} ${data}`),
  );
  webSocket.on("ping", (data) => events.push(`ping ${data.length}`));
  webSocket.on("error", ({ message }) => events.push(message));
  const closed = new Promise((resolve) => webSocket.on("close", resolve));
  if (isDirect)
    readDirectly(webSocket, (content, bytes) => {
      direct += 1;
      events.push(content === null ? `ping ${bytes}` : `text ${bytes} ${content}`);
    });
  for (const chunk of chunks) {
    if (waits) await nextTurn();
    socket.push(Buffer.from(chunk));
  }
  socket.push(null);
  events.push(`close ${await closed}`);
  return { events, direct };
}

const valid = fc.oneof(
  fc.constant([ping]),
  fc.string({ unit: "grapheme" }).map((content) => [text(content)]),
  fc.constantFrom(0, 125, 126, 3000, 0xffff, 0x10000).map((length) => [text("x".repeat(length))]),
  fc.constantFrom(
    [frame(0x89, "data")],
    [frame(0x8a)],
    [text("\ufeff\ufffd")],
    [frame(0x82, "packed")],
    [frame(0x01, "in "), ping, frame(0x80, "parts")],
    // A chunk of this payload looks like a frame.
    [frame(0x82, ping, [0, 0, 0, 0]).subarray(0, 6), ping],
    // So does the rest of this header.
    [Buffer.from([0x82]), frame(0x81, "", [0, 0, 0, 0])],
  ),
);
const fatal = fc.constantFrom(
  [text(Buffer.from([0xc3, 0x28]))],
  [frame(0x81, "not masked", [])],
  [frame(0xc1, "compressed")],
  [frame(0x09)],
  [frame(0x01, "never finished")],
  [frame(0x80, "never started")],
  [frame(0x88)],
);

describe("reading frames directly", () => {
  it("takes pings and text, and resumes after a frame that the library has read", async () => {
    const chunks = [Buffer.concat([ping, text("é")]), frame(0x82, "b"), text("c")];
    expect(await receive(chunks, true)).toEqual({
      events: ["ping 0", "text 2 é", "binary 1 b", "text 1 c", "close 1006"],
      direct: 3,
    });
  });

  it("gives the same messages and errors as the library, however the bytes are split", async () => {
    const frames = fc.array(fc.oneof({ arbitrary: valid, weight: 8 }, { arbitrary: fatal, weight: 1 }));
    const cuts = fc.array(fc.nat(12));
    const property = fc.property(frames, cuts, fc.boolean(), async (groups, offsets, waits) => {
      const bytes = Buffer.concat(groups.flat());
      let start = 0;
      const starts = groups.flat().map(({ length }, index) => {
        start += length;
        return start + (offsets[index] ?? 0);
      });
      const chunks = [0, ...starts]
        .sort((a, b) => a - b)
        .map((at, index, all) => bytes.subarray(at, all[index + 1]));
      expect((await receive(chunks, true, waits)).events).toEqual(
        (await receive(chunks, false, waits)).events,
      );
    });
    await fc.assert(property, { seed: 106, numRuns: 400 });
  });
});

it("writing directly gives the same bytes as the library", () => {
  const sized = [0, 125, 126, 0xffff, 0x10000].map((length) => "x".repeat(length));
  const messages = [...sized, "é".repeat(100), "\ud800", "same", "same", Buffer.from("binary"), "last"];
  const [direct, plain] = [true, false].map((isDirect) => {
    const chunks: Buffer[] = [];
    const socket = new Duplex({
      read: () => undefined,
      write: (chunk, _encoding, done) => {
        chunks.push(chunk);
        done();
      },
    });
    new WebSocketServer({ ...socketOptions, noServer: true }).handleUpgrade(
      upgrade,
      socket,
      Buffer.alloc(0),
      (webSocket) => {
        const send = isDirect
          ? directWriter(webSocket)
          : (message: string | Buffer) => webSocket.send(message);
        for (const message of messages) send(message, Buffer.byteLength(message));
        webSocket.close();
        send("late", 4);
      },
    );
    socket.destroy();
    return Buffer.concat(chunks).toString("latin1");
  });
  expect(direct).toContain("last");
  expect(direct).toBe(plain);
});
