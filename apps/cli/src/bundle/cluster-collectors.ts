import { existsSync } from "node:fs";
import { join } from "node:path";
import { type CliConfig, ConfigError, loadConfig, printConfig } from "@ringrift/config";
import type { Collector } from "@ringrift/maintenance/internal";
import { z } from "zod";
import { getAnswer } from "../ask/client.ts";
import type { CommandLine } from "../command-line.ts";

const anyResponse = z.looseObject({ truncated: z.boolean().optional(), incomplete: z.string().optional() });

/** The effective settings, and what the servers know. Other nodes are included only in a server host's bundle. */
export function clusterCollectors(
  line: CommandLine,
  { nodeId, dataDir }: CliConfig,
  configFile: string | undefined,
): readonly Collector[] {
  const request = (name: string, path: string): Collector => ({
    file: `cluster/${name}.json`,
    source: `GET ${path}`,
    collect: async () => {
      const { value } = await line.ask((server) => getAnswer(path, anyResponse, server));
      const content = Buffer.from(`${JSON.stringify(value, null, 2)}\n`);
      if (value.incomplete !== undefined) return { status: "truncated", detail: value.incomplete, content };
      return value.truncated === true
        ? { status: "truncated", detail: "most recent events only", content }
        : { status: "collected", content };
    },
  });
  const id = encodeURIComponent(nodeId);
  const ofNode = [
    settings("node-agent", configFile),
    request("node", `/v1/nodes/${id}`),
    request("node-events", `/v1/events?node=${id}`),
  ];
  if (!existsSync(join(dataDir, "health-server"))) return ofNode;
  return [
    ...ofNode,
    settings("health-server", configFile),
    request("status", "/status"),
    request("events", "/v1/events"),
  ];
}

function settings(program: "node-agent" | "health-server", config: string | undefined): Collector {
  return {
    file: `settings/${program}.txt`,
    source: "configuration file and RINGRIFT_* variables",
    collect: async () => {
      try {
        const loaded = loadConfig(program, { flags: { config }, env: process.env, withoutCredentials: true });
        return { status: "collected", content: Buffer.from(printConfig(loaded)) };
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        // An invalid value may be a secret in the wrong place.
        return {
          status: "failed",
          detail: `invalid settings: ${error.problems.map(({ key }) => key).join(", ")}`,
        };
      }
    },
  };
}
