// core: pure

import { schedulerNames } from "@ringrift/presentation/internal";
import type { SchedulerAccess } from "@ringrift/protocol";
import { type Finding, finding } from "./finding.ts";

/** What a server says of the job schedulers on its host. */
export interface DrainingServer {
  readonly id: string;
  readonly schedulers: readonly SchedulerAccess[];
}

const check = "draining";

/**
 * Whether each server can drain nodes, and what is missing.
 *
 * @param all Null stands for a server that does not say it.
 */
export function drainFindings(all: readonly (DrainingServer | null)[]): readonly Finding[] {
  const servers = all.filter((server) => server !== null);
  if (servers.length === 0) return [];
  if (servers.length === all.length && servers.every(({ schedulers }) => schedulers.length === 0))
    return [finding(check, "ok", "Draining is unavailable: no server has access to Slurm or Kubernetes.")];
  const warnings = servers.flatMap(({ schedulers }) =>
    schedulers.flatMap(({ rebootWarnings = [], restartWarnings = [] }) => [
      ...rebootWarnings.map(({ problem, nextStep }) => finding("repair", "warning", problem, nextStep)),
      ...restartWarnings.map(({ problem, nextStep }) => finding("restarts", "warning", problem, nextStep)),
    ]),
  );
  const distinct = new Map(warnings.map((warning) => [warning.text, warning]));
  return [...accessFindings(servers), ...distinct.values()];
}

function accessFindings(servers: readonly DrainingServer[]): readonly Finding[] {
  return servers.flatMap(({ id, schedulers }) =>
    schedulers.length === 0
      ? [
          finding(
            check,
            "ok",
            `${id} has no access to Slurm or Kubernetes: draining is unavailable while it is the leader.`,
          ),
        ]
      : schedulers.map(({ scheduler, problem, nextStep }) =>
          problem === null
            ? finding(check, "ok", `${id} has permission to drain nodes in ${schedulerNames[scheduler]}`)
            : finding(check, "warning", `${id}: ${problem}`, nextStep ?? undefined),
        ),
  );
}
