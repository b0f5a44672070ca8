import { once } from "node:events";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { type HttpBindings, serve } from "@hono/node-server";
import { Hono } from "hono";
import { expect, it, onTestFinished } from "vitest";
import { ExportStreams, streamBody } from "./export-streams.ts";

async function exporting(chunks: () => AsyncGenerator<string>): Promise<string> {
  const streams = new ExportStreams();
  const app = new Hono<{ Bindings: HttpBindings }>()
    .onError((_, context) => context.body(null, 503))
    .get("/", (context) => {
      streams.admit(context.env.outgoing);
      return context.body(streamBody(chunks(), context.env.outgoing));
    });
  const server = serve({
    fetch: app.fetch,
    hostname: "127.0.0.1",
    port: 0,
    overrideGlobalObjects: false,
  }) as Server;
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

it.each([1, 10])("resets the connection if an export fails after %i chunks", async (count) => {
  const url = await exporting(async function* () {
    yield* Array(count).fill("row\r\n");
    throw new Error("The disk failed.");
  });
  await expect(fetch(url).then((response) => response.text())).rejects.toThrow();
});

it("admits another export once a client has disconnected", async () => {
  const url = await exporting(async function* () {
    yield* Array(10).fill("row\r\n");
    await new Promise(() => {});
  });
  const open = await Promise.all(Array.from({ length: 16 }, () => fetch(url)));
  expect((await fetch(url)).status).toBe(503);
  await open[0]?.body?.cancel();
  await expect.poll(async () => (await fetch(url)).status).toBe(200);
});
