// core: pure
import type { Alert } from "@ringrift/protocol";
import { isDrill, jobOfSubject } from "@ringrift/protocol/internal";

/**
 * Counts recent, firing, critical root-cause alerts. They can pause training, so user checks and rules are excluded:
 * a wrong threshold can match every node.
 *
 * @returns `nodes` counts the affected nodes, and `count` adds the cluster alerts. A rack outage counts once.
 */
export function countNewAlerts(
  alerts: readonly Alert[],
  withinSeconds: number,
): { readonly count: number; readonly nodes: number } {
  const counted = alerts.filter(
    ({ state, severity, explainedBy, ageSeconds, kind, subject }) =>
      state === "firing" &&
      severity === "critical" &&
      explainedBy === null &&
      ageSeconds <= withinSeconds &&
      !kind.startsWith("custom:") &&
      // A user can hang any number of jobs.
      jobOfSubject(subject) === null &&
      !isDrill({ kind }),
  );
  const nodes = new Set(counted.flatMap(({ node }) => node ?? []));
  return { count: nodes.size + counted.filter(({ node }) => node === null).length, nodes: nodes.size };
}
