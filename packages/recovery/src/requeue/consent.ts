// core: pure

const maxRestartsPerJob = 3;

/**
 * How many restarts a job's comment allows: 0 without consent, and null if the request is malformed. Of several
 * requests, the lowest counts.
 */
export function allowedRestarts(comment: string): number | null {
  const requests = comment
    .replaceAll(/(?<=requeue)\s+=/g, "=")
    .split(/[\s,;]+/)
    .filter((word) => word.startsWith("ringrift:requeue"));
  if (requests.length === 0) return 0;
  if (!requests.every((word) => /^ringrift:requeue(?:=\d+)?$/.test(word))) return null;
  return requests.reduce(
    (least, word) => Math.min(least, Number(word.split("=")[1] ?? least)),
    maxRestartsPerJob,
  );
}
