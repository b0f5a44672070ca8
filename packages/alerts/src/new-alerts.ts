// core: pure
import type { Alert } from "@ringrift/protocol";
import { isDrill, jobOfSubject } from "@ringrift/protocol/internal";

/** What became critical in the last minutes. */
export interface NewAlerts {
  /** Nodes with such an alert, and alerts of the cluster: a rack that stops counts once, as does a node that loses all its GPUs. */
  readonly count: number;
  /** The nodes alone. */
  readonly nodes: number;
}

/**
 * Critical alerts that fire, began within the last seconds, and follow from no other alert. They can pause training, so those of a
 * user's own checks and rules do not count: a limit with a mistake in it may hold on every node.
 */
export function countNewAlerts(alerts: readonly Alert[], withinSeconds: number): NewAlerts {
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
