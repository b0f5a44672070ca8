// core: pure
import type { HealthCheckable, Shape } from "@ringrift/protocol";
import { healthStatuses } from "@ringrift/protocol/internal";
import { z } from "zod";

/** One condition of readiness, with the reason for its answer. */
export interface ReadinessCheck {
  readonly name: string;
  readonly ok: boolean;
  readonly reason: string;
}

/** The long-lived parts of a program, by name. */
export type ProgramParts = Readonly<Record<string, Pick<HealthCheckable, "healthCheck">>>;

export const readinessSchema = z
  .object({
    ready: z.boolean().describe("Whether all readiness gates pass. `parts` does not affect it."),
    gates: z.array(z.object({ name: z.string(), ok: z.boolean(), reason: z.string() })),
    parts: z
      .array(z.object({ name: z.string(), status: z.enum(healthStatuses), message: z.string() }))
      .optional()
      .describe("Health of internal components, based on their recent errors."),
  })
  .meta({ id: "Readiness" });
export interface Readiness extends Shape<typeof readinessSchema> {}

/**
 * Ready when every gate is open. Without any gate nothing was asked, so it is not ready.
 *
 * @param showsErrors False where reading needs a token: errors name servers, files and receivers.
 */
export function readiness(
  gates: readonly ReadinessCheck[],
  parts: ProgramParts = {},
  showsErrors = true,
): Readiness {
  const healths = Object.entries(parts).map(([name, part]) => {
    const { status, message, details } = part.healthCheck();
    const { lastError } = details;
    const error = message === "" || lastError === undefined ? "" : `; last error: ${lastError}`;
    return { name, status, message: showsErrors ? `${message}${error}` : "" };
  });
  return { ready: gates.length > 0 && gates.every((gate) => gate.ok), gates, parts: healths };
}

/** The `?verbose` text, in the form that Kubernetes' own probes use. */
export function readinessText({ ready, gates, parts = [] }: Readiness): string {
  const lines = gates.map(
    (gate) => `[${gate.ok ? "+" : "-"}]${gate.name} ${gate.ok ? "ok" : `failed: ${gate.reason}`}`,
  );
  for (const { name, status, message } of parts)
    lines.push(`[.]${name} ${status}${message === "" ? "" : `: ${message}`}`);
  return `${lines.join("\n")}\nreadyz check ${ready ? "passed" : "failed"}\n`;
}
