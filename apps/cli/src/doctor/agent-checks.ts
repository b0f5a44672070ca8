import { type HttpClient, readBody } from "@ringrift/http-client";
import { z } from "zod";

const maxBytes = 4 * 1024 * 1024;
const nodeSchema = z.object({
  node: z.object({
    checks: z.array(
      z.object({
        check: z.string(),
        state: z.string(),
        reason: z.string(),
        details: z.record(z.string(), z.unknown()),
      }),
    ),
  }),
});

export interface AgentCheck {
  readonly state: string;
  readonly reason: string;
  readonly details: Readonly<Record<string, unknown>>;
}

/** The running agent's own results by check, since its permissions differ from this command's. */
export async function readAgentChecks(
  nodeUrl: URL,
  http: HttpClient,
  timeoutMs: number,
): Promise<ReadonlyMap<string, AgentCheck>> {
  try {
    const response = await http.ask(nodeUrl, { method: "GET", signal: AbortSignal.timeout(timeoutMs) });
    const { checks } = nodeSchema.parse(JSON.parse(await readBody(response, maxBytes))).node;
    return new Map(checks.map((each) => [each.check, each]));
  } catch {
    return new Map();
  }
}
