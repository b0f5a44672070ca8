import { HttpClient, readBody } from "@ringrift/http-client";
import type { Fault } from "@ringrift/protocol";
import { faultSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import { configFile } from "../ask/host-settings.ts";
import type { CommandLine } from "../command-line.ts";
import { agentUrl } from "../doctor/agent-port.ts";
import { readSettings } from "../doctor/agent-settings.ts";

const timeoutMs = 15_000;
const maxBytes = 4 * 1024 * 1024;
const nodeSchema = z.object({ node: z.object({ faults: z.array(faultSchema) }) });

/** The open faults of this host's agent, which root can read without a token. Empty if no agent responds. */
export async function fetchAgentFaults(line: CommandLine): Promise<readonly Fault[]> {
  const flags = { config: configFile(line.flags.config) };
  const { host, port, nodeId } = readSettings({ flags, env: process.env }).config;
  if (port === 0) return [];
  const http = new HttpClient();
  try {
    const url = agentUrl(host, port, `/v1/nodes/${encodeURIComponent(nodeId)}`);
    const response = await http.ask(url, { method: "GET", signal: AbortSignal.timeout(timeoutMs) });
    return nodeSchema.parse(JSON.parse(await readBody(response, maxBytes))).node.faults;
  } catch {
    return [];
  } finally {
    http.close();
  }
}
