import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { killLeftovers, type Program, startProgram, waitFor } from "@ringrift/e2e/program";
import { withOrdinaryHost } from "./ordinary-host.ts";

export type Env = Readonly<Record<string, string>>;

const serverPort = 18_790;
/** What an agent compiles and collects as it starts is no cost of idling. */
export const settleMs = 40_000;
export const scrapeEveryMs = 5_000;

export interface Lab {
  readonly folder: string;
  readonly server: string;
  /** The variables of an agent on the ordinary host. */
  readonly onHost: Env;
  /** @param programs The directory of a release to run instead of this checkout. */
  startAgent(port: number, env: Env, programs?: string): Promise<Program>;
}

/** A server, and an ordinary host for agents to watch. */
export async function withLab<Result>(use: (lab: Lab) => Promise<Result>): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  const common = { RINGRIFT_LOG_LEVEL: "warn", RINGRIFT_DATA_DIR: folder };
  async function startAgent(port: number, env: Env, programs?: string): Promise<Program> {
    const agent = startProgram(
      "node-agent",
      ["--port", String(port)],
      {
        ...common,
        RINGRIFT_NODE_ID: `agent-${port}`,
        RINGRIFT_SERVERS: `ws://127.0.0.1:${serverPort}/mesh`,
        ...env,
      },
      programs,
    );
    await waitFor("the agent", async () => (await fetch(`http://127.0.0.1:${port}/health`)).ok || null);
    return agent;
  }
  return await withOrdinaryHost(async (onHost) => {
    try {
      startProgram("health-server", ["--port", String(serverPort)], common);
      await seriesOf(serverPort);
      return await use({ folder, server: `http://127.0.0.1:${serverPort}`, onHost, startAgent });
    } finally {
      await killLeftovers();
      rmSync(folder, { recursive: true, force: true });
    }
  });
}

/** Scrapes once. */
export async function seriesOf(port: number): Promise<number> {
  return waitFor(`/metrics on port ${port}`, async () => {
    const answer = await fetch(`http://127.0.0.1:${port}/metrics`);
    const text = await answer.text();
    return answer.ok ? text.split("\n").filter((line) => line !== "" && !line.startsWith("#")).length : null;
  });
}
