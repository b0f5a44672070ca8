import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

/** One call of a service that takes messages. */
export interface Call {
  readonly path: string;
  readonly text: string;
  /** By `performance.now()`. */
  readonly at: number;
}

/** A service on a loopback port that remembers all calls. It takes them, but for those of `/gone`. */
export interface Sink {
  readonly url: string;
  readonly calls: readonly Call[];
  close(): void;
}

/** @throws if the port is in use */
export async function startSink(wantedPort = 0): Promise<Sink> {
  const calls: Call[] = [];
  const server = createServer((request, response) => {
    let text = "";
    request.on("data", (chunk: Buffer) => {
      text += chunk.toString("utf8");
    });
    request.on("end", () => {
      calls.push({ path: request.url ?? "", text, at: performance.now() });
      response.statusCode = request.url === "/gone" ? 404 : 200;
      response.end(response.statusCode === 200 ? "ok" : "no_service");
    });
  });
  await once(server.listen(wantedPort, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}/`, calls, close: () => server.close() };
}
