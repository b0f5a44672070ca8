import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Overview } from "@ringrift/api/internal";
import { loadConfig } from "@ringrift/config";
import type { ServerMesh } from "@ringrift/mesh/internal";
import type { Logger } from "@ringrift/program/internal";
import type { UsageStore } from "@ringrift/usage/internal";
import { composeServer, type ServerPorts } from "../src/compose-server.ts";
import type { SimulatedDisk } from "./simulated-disk.ts";
import { clock, now } from "./virtual-clock.ts";

const token = "simulated-token-0123456789abcdef";

export interface SimulatedServerOptions
  extends Pick<ServerPorts, "limits">,
    Required<Pick<ServerPorts, "schedulerAdapters">> {
  readonly id: string;
  readonly mesh: ServerMesh;
  readonly disk: SimulatedDisk;
  /** By default, usage is not stored. */
  readonly usage?: UsageStore;
  /** The content of the rules file. */
  readonly rules: string;
  /** Settings, as `RINGRIFT_` variables. */
  readonly env?: Readonly<Record<string, string>>;
  /** Backdates the start, which skips the wait for agents. */
  readonly uptimeSeconds?: number;
  /** Receives what the server logs as an error. */
  readonly onError: (error: unknown) => void;
}

export interface SimulatedServer {
  readonly id: string;
  readonly overview: Overview;
  request(method: "GET" | "POST" | "DELETE", path: string, body?: object): Promise<Response>;
  loadRules(rules: string): void;
  /** Settles in real time, because the audit log is a real file. */
  stop(): Promise<void>;
}

/** Starts the production wiring. A `VirtualClock` must be installed. */
export async function startSimulatedServer(options: SimulatedServerOptions): Promise<SimulatedServer> {
  const { id, mesh, disk, usage, schedulerAdapters, limits, onError } = options;
  const directory = mkdtempSync(join(tmpdir(), "ringrift-sim-"));
  const write = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text, { mode: 0o600 });
    return join(directory, name);
  };
  const config = loadConfig("health-server", {
    flags: { config: write("ringrift.yaml", "{}") },
    env: {
      RINGRIFT_NODE_ID: id,
      RINGRIFT_DATA_DIR: directory,
      RINGRIFT_RULES_FILE: write("rules.yaml", options.rules),
      RINGRIFT_API_TOKEN_FILE: write("token", token),
      ...options.env,
    },
  });
  const ignore = (): void => undefined;
  const log: Partial<Logger> = { debug: ignore, info: ignore, warn: ignore, error: onError };
  const credentials = () => ({ keyring: null, tls: null });
  const server = await composeServer(
    config,
    { log: log as Logger, version: "1.0.0", clock, startedAtSeconds: now() - (options.uptimeSeconds ?? 0) },
    {
      schedulerAdapters,
      limits,
      storage: { ...disk.open(id, directory), ...(usage && { usage }) },
      connect: async () => ({
        mesh,
        given: [],
        ownUrl: undefined,
        tls: null,
        serverTls: null,
        credentials,
        reload: credentials,
      }),
    },
  );
  await server.start();
  return {
    id,
    // The object that the features use, so that a test can spy on it.
    overview: Object.assign(server.cluster, server.responses),
    request: async (method, path, body = {}) =>
      await server.app.request(path, {
        method,
        headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
        body: method === "POST" ? JSON.stringify(body) : null,
      }),
    loadRules: (rules) => {
      write("rules.yaml", rules);
      server.rules.load();
    },
    stop: async () => {
      await server.stop();
      // The shutdown's own timeout for this write expires in virtual time.
      await server.access.audit.flush();
      rmSync(directory, { recursive: true });
    },
  };
}
