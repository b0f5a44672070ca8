import { type HttpClient, readBody } from "@ringrift/http-client";
import { z } from "zod";
import { type Finding, finding } from "./finding.ts";

const check = "drive health";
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

export interface DriveReport {
  readonly state: string;
  readonly reason: string;
  readonly details: Readonly<Record<string, unknown>>;
}

/** The running agent's own result, since its permissions differ from this command's. Null if it gives none. */
export async function agentDriveReport(
  nodeUrl: URL,
  http: HttpClient,
  timeoutMs: number,
): Promise<DriveReport | null> {
  try {
    const response = await http.ask(nodeUrl, { method: "GET", signal: AbortSignal.timeout(timeoutMs) });
    const { checks } = nodeSchema.parse(JSON.parse(await readBody(response, maxBytes))).node;
    return checks.find((each) => each.check === "drive-health") ?? null;
  } catch {
    return null;
  }
}

/** Whether the drives are monitored. An agent works without that, so it is at most a warning. */
export function driveFinding({ state, reason, details }: DriveReport): Finding {
  const unmonitored = Array.isArray(details.unmonitored) ? details.unmonitored : [];
  if (unmonitored.length === 0 && state !== "unknown")
    return finding(check, state === "healthy" || state === "not_applicable" ? "ok" : "warning", reason);
  return finding(
    check,
    "warning",
    `Not monitored: ${unmonitored.join(", ") || "drives"} (${reason})`,
    "See `ringrift manual drive-health`.",
  );
}
