import { createServer } from "node:net";
import { type HttpClient, readBody } from "@ringrift/http-client";
import { errorText, hostAndPort } from "@ringrift/protocol/internal";
import { z } from "zod";
import { type Finding, finding } from "./finding.ts";

const check = "agent's port";
const closedSchema = z.object({ code: z.literal("TOKEN_MISSING") });
/** So much of a status is the same in every version. */
const agentSchema = z.object({
  node: z.object({ id: z.string(), role: z.literal("agent") }),
  cluster: z
    .object({ mesh: z.object({ links: z.array(z.unknown()), refusedPeers: z.array(z.unknown()) }) })
    .optional()
    .catch(undefined),
});
const maxStatusBytes = 4 * 1024 * 1024;

export interface PortFinding {
  readonly finding: Finding;
  /** The agent that answers there already; null where none does. */
  readonly agent: RunningAgent | null;
}

export interface RunningAgent {
  readonly id: string;
  /** It has no connection with a server, and was refused. */
  readonly isRefused: boolean;
}

/** Whether the agent could listen, or listens already. */
export async function checkPort(
  { host, port, nodeId = "" }: { readonly host: string; readonly port: number; readonly nodeId?: string },
  http: HttpClient,
  timeoutMs: number,
): Promise<PortFinding> {
  const where = hostAndPort(host, port);
  const problem = await tryListen(host, port);
  if (problem === null)
    return {
      finding: finding(check, "ok", port === 0 ? "assigned automatically" : `${where} is available`),
      agent: null,
    };
  if (problem.code !== "EADDRINUSE")
    return {
      finding: finding(check, "failed", `${where}: ${errorText(problem)}`, steps(problem)),
      agent: null,
    };
  const agent = await agentAt(host, port, nodeId, http, timeoutMs);
  return agent === null
    ? {
        finding: finding(
          check,
          "failed",
          `${where} is in use by another process`,
          `Find it with: ss -ltnp 'sport = :${port}', or choose another port with RINGRIFT_AGENT_PORT.`,
        ),
        agent,
      }
    : { finding: finding(check, "ok", `agent ${agent.id} is already listening on ${where}`), agent };
}

function steps({ code }: NodeJS.ErrnoException): string {
  return code === "EACCES"
    ? "Choose a port above 1023 with RINGRIFT_AGENT_PORT."
    : "Set RINGRIFT_AGENT_HOST to a local address.";
}

function tryListen(host: string, port: number): Promise<NodeJS.ErrnoException | null> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", resolve);
    // As the agent does: without a host, Node falls back from `::` to IPv4.
    server.listen({ ...(host === "::" ? {} : { host }), port, exclusive: true }, () =>
      server.close(() => resolve(null)),
    );
  });
}

/** @param ownId Stands for an agent that tells nothing without the token, which no unknown program may get. */
async function agentAt(
  host: string,
  port: number,
  ownId: string,
  http: HttpClient,
  timeoutMs: number,
): Promise<RunningAgent | null> {
  const url = agentUrl(host, port, "/status");
  try {
    const answer = await http.ask(url, { method: "GET", signal: AbortSignal.timeout(timeoutMs) });
    const body: unknown = JSON.parse(await readBody(answer, maxStatusBytes));
    if (closedSchema.safeParse(body).success) return { id: ownId, isRefused: false };
    const parsed = agentSchema.safeParse(body);
    if (!parsed.success) return null;
    const { links = [], refusedPeers = [] } = parsed.data.cluster?.mesh ?? {};
    return { id: parsed.data.node.id, isRefused: links.length === 0 && refusedPeers.length > 0 };
  } catch {
    return null;
  }
}

export function agentUrl(host: string, port: number, path: string): URL {
  const everywhere: Readonly<Record<string, string>> = { "0.0.0.0": "127.0.0.1", "::": "127.0.0.1" };
  const address = everywhere[host] ?? host;
  return new URL(`http://${address.includes(":") ? `[${address}]` : address}:${port}${path}`);
}
