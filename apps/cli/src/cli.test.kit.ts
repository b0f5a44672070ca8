import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

export interface CliRun {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** The built program. Joined from few files, it starts in a third of the time. */
export const main = fileURLToPath(new URL("../../../dist/ringrift.js", import.meta.url));

/** The program `ringrift`, started as people start it. */
export class StartedCli {
  stdout = "";
  stderr = "";
  readonly ended: Promise<CliRun>;
  readonly #kill: (signal: NodeJS.Signals) => void;

  constructor(args: readonly string[], servers: readonly string[], env: NodeJS.ProcessEnv = {}) {
    const child = spawn(process.execPath, [main, ...args], {
      env: {
        PATH: process.env.PATH,
        HOME: "/nonexistent",
        // This machine may be a host of a real cluster.
        RINGRIFT_CONFIG: "/dev/null",
        NO_COLOR: "1",
        TZ: "UTC",
        RINGRIFT_SERVERS: servers.map((url) => `${url.replace("http", "ws")}/mesh`).join(","),
        ...env,
      },
      stdio: ["ignore", "pipe", "pipe"],
    });
    const hear = (stream: "stdout" | "stderr") => (text: string) => {
      this[stream] += text;
    };
    child.stdout.setEncoding("utf8").on("data", hear("stdout"));
    child.stderr.setEncoding("utf8").on("data", hear("stderr"));
    this.ended = once(child, "close").then(([code]) => ({ code, stdout: this.stdout, stderr: this.stderr }));
    this.#kill = (signal) => child.kill(signal);
  }

  /** Waits until its output, or what it did elsewhere, is as asked. */
  async until(isSo: (run: StartedCli) => boolean): Promise<void> {
    while (!isSo(this)) await sleep(10);
  }

  /** As Ctrl-C does. */
  async interrupt(): Promise<CliRun> {
    this.#kill("SIGINT");
    return await this.ended;
  }
}

/** Runs `ringrift` to its end. */
export async function ringrift(servers: readonly string[], ...args: readonly string[]): Promise<CliRun> {
  return await new StartedCli(args, servers).ended;
}

/** The same, with lines as wide as a large terminal. */
export async function onTerminal(servers: readonly string[], ...args: readonly string[]): Promise<CliRun> {
  return await new StartedCli(args, servers, { COLUMNS: "200" }).ended;
}

/** A small HTTP server on this host. */
export class SmallServer {
  readonly #server: Server;

  constructor(listener: RequestListener) {
    this.#server = createServer(listener);
  }

  async start(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return this.url;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Ends it and all its connections at once, as a crash does. */
  kill(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }
}

/** A response to `GET /v1/nodes`, against which commands resolve node names. */
export const nodesResponse: string = JSON.stringify({
  nodes: [1, 2, 3, 7].map((number) => ({ id: `gpu-${number}`, role: "agent" })),
});
