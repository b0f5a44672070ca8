import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type RequestListener, type Server } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { syncBuiltinESMExports } from "node:module";
import { type AddressInfo, connect, type Socket } from "node:net";
import tls, { getCACertificates, setDefaultCACertificates } from "node:tls";
import { Worker } from "node:worker_threads";
import { afterEach, expect, it, vi } from "vitest";
import { post } from "../post.ts";

const pem = (name: string): string =>
  readFileSync(new URL(`../../../mesh/fixtures/tls/${name}.pem`, import.meta.url), "utf8");
const closing: (() => void)[] = [];
const trusted = getCACertificates();
afterEach(() => {
  setDefaultCACertificates(trusted);
  for (const close of closing.splice(0)) close();
});

async function listening(server: Server): Promise<string> {
  server.on("connection", (socket) => closing.push(() => socket.destroy()));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  closing.push(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const answering =
  (status: number, text = "", headers = {}): RequestListener =>
  (_, response) =>
    response.writeHead(status, headers).end(text);
const send = (url: string, proxy: string, limitMs = 60_000): Promise<string> =>
  post(url, { body: {} }, AbortSignal.timeout(limitMs), { ALL_PROXY: proxy });

async function secureReceiver(isTrusted = true): Promise<string> {
  if (isTrusted) setDefaultCACertificates([pem("authority")]);
  const secret: RequestListener = ({ url, headers }, response) =>
    response.end(`${url} ${headers["proxy-authorization"]}`);
  return await listening(createSecureServer({ cert: pem("server-1"), key: pem("server-1-key") }, secret));
}

function tunnelling(seen: string[]): Server {
  return createServer().on("connect", ({ url = "", headers }, socket: Socket) => {
    seen.push(`${url} ${headers["proxy-authorization"]}`);
    const onward = connect(Number(url.split(":")[1]), "127.0.0.1", () =>
      socket.write("HTTP/1.1 200 OK\r\n\r\n"),
    );
    socket
      .on("error", () => undefined)
      .pipe(onward.on("error", () => undefined))
      .pipe(socket);
  });
}

it("a message without TLS is handed to the proxy, with the proxy's password", async () => {
  const proxy = await listening(
    createServer(({ url, headers }, response) =>
      response.end(`${url} ${headers.host} ${headers["proxy-authorization"]}`),
    ),
  );
  expect(await send("http://alerts.invalid/x?a=1", `http://anna:p%40ss@${proxy}`)).toBe(
    `200 http://alerts.invalid/x?a=1 alerts.invalid Basic ${btoa("anna:p@ss")}`,
  );
});

it("a message with TLS goes through a tunnel, and its receiver does not see the proxy's password", async () => {
  const seen: string[] = [];
  const [receiver, proxy] = [await secureReceiver(), await listening(tunnelling(seen))];
  expect(await send(`https://${receiver}/x?a=1`, `a:b@${proxy}`)).toBe("200 /x?a=1 undefined");
  expect(seen).toEqual([`${receiver} Basic ${btoa("a:b")}`]);
});

it("a receiver that answers the handshake at once is reached every time", async () => {
  // In another thread, so that its answer can arrive before this one has handed the socket to the request.
  const code = `
    const { parentPort, workerData } = require("node:worker_threads");
    const receiver = require("node:https").createServer(workerData, (_, response) => response.end());
    const proxy = require("node:http").createServer().on("connect", (_, socket) => {
      socket.write("HTTP/1.1 200 OK\\r\\n\\r\\n");
      receiver.emit("connection", socket);
    });
    proxy.listen(0, "127.0.0.1", () => parentPort.postMessage(proxy.address().port));`;
  const worker = new Worker(code, {
    eval: true,
    workerData: { cert: pem("server-1"), key: pem("server-1-key") },
  });
  closing.push(() => void worker.terminate());
  const [port] = await once(worker, "message");
  setDefaultCACertificates([pem("authority")]);
  const { connect: startTls } = tls;
  vi.spyOn(tls, "connect").mockImplementation((...args: unknown[]) => {
    const socket = Reflect.apply(startTls, tls, args);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    return socket;
  });
  syncBuiltinESMExports();
  closing.push(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
  for (let count = 0; count < 3; count += 1)
    expect(await send("https://127.0.0.1:9/", `127.0.0.1:${port}`)).toBe("200");
});

it("the certificate is checked in a tunnel too", async () => {
  const [receiver, proxy] = [await secureReceiver(false), await listening(tunnelling([]))];
  await expect(send(`https://${receiver}/`, proxy)).rejects.toThrow(/through the proxy .*: certificate is/);
});

it("a password with a bare percent sign is sent as it is", async () => {
  const seen: string[] = [];
  const [receiver, proxy] = [await secureReceiver(), await listening(tunnelling(seen))];
  await send(`https://${receiver}/`, `a:100%@${proxy}`);
  expect(seen).toEqual([`${receiver} Basic ${btoa("a:100%")}`]);
});

it("a reachable receiver is not contacted directly if the proxy is down or refuses", async () => {
  let requests = 0;
  const receiver = await listening(createServer((_, response) => response.end(String(++requests))));
  const failing = await listening(createServer(answering(502)));
  await expect(send(`http://${receiver}/`, failing)).rejects.toMatchObject({
    code: "REFUSED",
    nextStep: expect.stringContaining("NO_PROXY"),
  });
  await expect(send(`http://${receiver}/`, "127.0.0.1:1")).rejects.toMatchObject({ code: "NOT_REACHED" });
  expect(requests).toBe(0);
});

it.each([400, 403, 407])(
  "a tunnel refused with %i is not blamed on the receiver or the notification",
  async (status) => {
    const refusing = createServer().on("connect", (_, socket) => socket.end(`HTTP/1.1 ${status} No\r\n\r\n`));
    await expect(send(`https://${await secureReceiver()}/`, await listening(refusing))).rejects.toMatchObject(
      {
        code: "NOT_REACHED",
        message: expect.stringContaining(`the proxy returned ${status} No`),
        nextStep: expect.stringContaining("NO_PROXY"),
      },
    );
  },
);

it("a proxy that never opens the tunnel is disconnected at the timeout, and nothing was sent", async () => {
  const timeout = new AbortController();
  const closed = Promise.withResolvers<void>();
  const silent = createServer().on("connect", (_, socket: Socket) => {
    socket
      .resume()
      .on("end", closed.resolve)
      .on("error", () => closed.resolve());
    timeout.abort(new DOMException("", "TimeoutError"));
  });
  const env = { HTTPS_PROXY: await listening(silent) };
  await expect(post(`https://${await secureReceiver()}/`, {}, timeout.signal, env)).rejects.toMatchObject({
    code: "NOT_REACHED",
    message: expect.stringContaining("request timed out"),
  });
  await closed.promise;
});

it("a notification that the proxy accepted without a response may have arrived", async () => {
  const receiver = await listening(createServer(answering(200)));
  const timeout = new AbortController();
  const silent = await listening(createServer(() => timeout.abort(new DOMException("", "TimeoutError"))));
  await expect(post(`http://${receiver}/`, {}, timeout.signal, { HTTP_PROXY: silent })).rejects.toMatchObject(
    {
      code: "UNCERTAIN",
      message: expect.stringContaining(silent),
    },
  );
  const closing = await listening(createServer(({ socket }) => socket.destroy()));
  await expect(send(`http://${receiver}/`, closing)).rejects.toMatchObject({ code: "UNCERTAIN" });
});

it("what a receiver says through the proxy counts, also that it wants a pause", async () => {
  const receiver = await listening(createServer(answering(200)));
  for (const answer of [answering(404), answering(503, "", { "retry-after": "9" })])
    await expect(send(`http://${receiver}/`, await listening(createServer(answer)))).rejects.toThrow(
      /returned \d+ \(through the proxy/,
    );
});

it("of a proxy's page, the error has the title", async () => {
  const proxy = await listening(
    createServer(answering(502, "<html><title>Unable to connect</title><body>…")),
  );
  await expect(send("http://127.0.0.1:2/", proxy)).rejects.toThrow(
    `returned 502 Unable to connect (through the proxy ${proxy})`,
  );
});

it("the error names the proxy and not its password", async () => {
  await expect(send("https://127.0.0.1:2/", "http://anna:secret@127.0.0.1:1")).rejects.toMatchObject({
    code: "NOT_REACHED",
    message: "127.0.0.1:2 is unreachable: through the proxy 127.0.0.1:1: connection refused",
  });
});
