import { once } from "node:events";
import { lstatSync, rmSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { finished } from "node:stream";
import { errorText } from "@ringrift/protocol/internal";
import type { WorkerConnection } from "./worker-connection.ts";

const maxConnections = 8;

/** Socket activation without systemd: starts a worker for each connection. The signal stops the listener and the workers. */
export async function listenForAgent(
  path: string,
  start: () => Promise<WorkerConnection>,
  signal: AbortSignal,
): Promise<void> {
  async function relay(socket: Socket): Promise<void> {
    const { input, output } = await start();
    const stop = (): void => void output.destroy();
    signal.addEventListener("abort", stop);
    socket.pipe(output);
    input.pipe(socket);
    finished(socket, () => {
      signal.removeEventListener("abort", stop);
      stop();
      input.destroy();
    });
  }
  const server = createServer((socket) => {
    relay(socket.on("error", () => {})).catch((error: unknown) => {
      console.error(errorText(error));
      socket.destroy();
    });
  });
  server.maxConnections = maxConnections;
  // Left by a listener that was killed.
  if (lstatSync(path, { throwIfNoEntry: false })?.isSocket()) rmSync(path);
  const umask = process.umask(0o177);
  server.listen({ path, signal });
  process.umask(umask);
  await once(server, "listening");
}
