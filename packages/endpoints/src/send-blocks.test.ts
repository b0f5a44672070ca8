import { execFile } from "node:child_process";
import { once } from "node:events";
import { ServerResponse } from "node:http";
import { connect, type Socket } from "node:net";
import { promisify } from "node:util";
import { Hono } from "hono";
import { expect, it, onTestFinished, vi } from "vitest";
import type { EndpointsApp } from "./endpoints-app.ts";
import { listen } from "./listen.ts";
import { sendBlocks } from "./send-blocks.ts";

it("closes the connection of a reader that has stood still for 30 s", async () => {
  const { setTimeout: limit } = ServerResponse.prototype;
  // The same limit, in a hundredth of the time.
  const limits = vi.spyOn(ServerResponse.prototype, "setTimeout").mockImplementation(function (
    this: ServerResponse,
    ms,
    act,
  ) {
    return limit.call(this, ms / 100, act);
  });
  // More than the kernel takes for a connection.
  const blocks = new Array<Uint8Array<ArrayBuffer>>(64).fill(new Uint8Array(1024 * 1024));
  const sent = Promise.withResolvers<Socket>();
  const app: EndpointsApp = new Hono();
  app.get("/", async (context) => {
    const answer = await sendBlocks(context, blocks, {});
    sent.resolve(context.env.incoming.socket);
    return answer;
  });
  const server = await listen({ app, host: "127.0.0.1", port: 0 });
  const reader = connect(server.port, "127.0.0.1").pause();
  onTestFinished(async () => {
    reader.destroy();
    await server.close();
  });
  reader.write("GET / HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");

  const connection = await sent.promise;
  expect(limits).toHaveBeenCalledWith(30_000, expect.any(Function));
  if (!connection.destroyed) await once(connection, "close");
  let bytes = 0;
  for await (const chunk of reader) bytes += chunk.length;
  expect(bytes).toBeLessThan(64 * 1024 * 1024);
});

it("sends the whole body in a program that had a server of Hono before it loaded this package", async () => {
  const program = `
    const { Hono } = await import("hono");
    const { listen } = await import("./listen.ts");
    const app = new Hono();
    const server = await listen({ app, host: "127.0.0.1", port: 0 });
    const { sendBlocks } = await import("./send-blocks.ts");
    app.get("/", (context) => sendBlocks(context, [new Uint8Array(20e6)], {}));
    console.log(String((await (await fetch("http://127.0.0.1:" + server.port)).bytes()).length));
    await server.close();`;
  const args = ["--input-type=module", "--eval", program];
  const printed = await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname });
  expect(printed).toMatchObject({ stdout: "20000000\n", stderr: "" });
});

it("responds to a HEAD request without an error", async () => {
  const logged = vi.spyOn(console, "error");
  const app: EndpointsApp = new Hono();
  app.get("/", (context) => sendBlocks(context, [new Uint8Array(1e6)], {}));
  const server = await listen({ app, host: "127.0.0.1", port: 0 });
  onTestFinished(() => server.close());

  const { headers } = await fetch(`http://127.0.0.1:${server.port}`, { method: "HEAD" });
  // The server completes the first request meanwhile.
  await (await fetch(`http://127.0.0.1:${server.port}`)).bytes();

  expect(headers.get("content-length")).toBe("1000000");
  expect(logged).not.toHaveBeenCalled();
});
