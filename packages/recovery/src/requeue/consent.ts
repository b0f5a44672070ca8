// core: pure
import { defaultRestartLimit } from "@ringrift/protocol/internal";

/**
 * How many restarts a job's comment allows: 0 without consent, and null if the request is malformed. Of several
 * requests, the lowest counts.
 *
 * @param limit The operator's limit.
 */
export function allowedRestarts(comment: string, limit: number = Number.POSITIVE_INFINITY): number | null {
  const requests = comment
    .replaceAll(/(?<=requeue)\s+=/g, "=")
    .split(/[\s,;]+/)
    .filter((word) => word.startsWith("ringrift:requeue"));
  if (requests.length === 0) return 0;
  if (!requests.every((word) => /^ringrift:requeue(?:=\d+)?$/.test(word))) return null;
  return requests.reduce(
    (least, word) => Math.min(least, Number(word.split("=")[1] ?? defaultRestartLimit)),
    limit,
  );
}
