import { type LogFinding, maxFindingsPerLog } from "@ringrift/protocol/internal";

function timeoutsOf(findings: readonly LogFinding[]): LogFinding[] {
  return findings.filter(({ rule }) => rule === "collective_timeout");
}

/** The only rank without a timeout message, among those that are known to exist. */
export function missingRank(findings: readonly LogFinding[], worldSize: number): number | undefined {
  const ranks = new Set(timeoutsOf(findings).flatMap(({ rank }) => rank ?? []));
  const sorted = [...ranks].sort((a, b) => a - b);
  // A single message can be from one rank's own log.
  if (ranks.size < (worldSize === 2 ? 1 : 2)) return undefined;
  if (Math.max(worldSize, (sorted.at(-1) ?? 0) + 1) !== ranks.size + 1) return undefined;
  const gap = sorted.findIndex((rank, index) => rank !== index);
  return gap === -1 ? ranks.size : gap;
}

/** The same for all logs of a job. The scanner notes it for each log before it shortens the list of findings. */
export function silentRank(logs: readonly (readonly LogFinding[])[]): number | undefined {
  const timeouts = timeoutsOf(logs.flat());
  const noted = timeouts.flatMap(({ numbers }) => numbers?.silentRank ?? []);
  const [candidate] = noted.filter((rank) => !timeouts.some((finding) => finding.rank === rank));
  const isComplete = logs.every((log) => log.length < maxFindingsPerLog);
  return candidate ?? (isComplete ? missingRank(timeouts, 0) : undefined);
}
