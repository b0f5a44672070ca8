// core: pure
import type { NodeHealth, NodeRun } from "@ringrift/protocol";

/** The Slurm runs of unreachable nodes whose ranks have all been started again elsewhere. */
export function requeuedRuns(
  nodes: readonly (Pick<NodeHealth, "runs"> & Partial<Pick<NodeHealth, "link">>)[],
): ReadonlySet<NodeRun> {
  const slurmRuns = (isDown: boolean): readonly NodeRun[] =>
    nodes
      .filter(({ link }) => (link === "down") === isDown)
      .flatMap(({ runs }) => runs.filter(({ kind }) => kind === "slurm"));
  const lost = slurmRuns(true);
  const running = Map.groupBy(lost.length === 0 ? [] : slurmRuns(false), ({ id }) => id);
  return new Set(
    lost.filter(({ id, seenAt, world, ranks }) => {
      const others = running.get(id) ?? [];
      const count = others.reduce((sum, run) => sum + run.ranks.length, 0);
      return (
        count >= Math.max(1, world ?? ranks.length) &&
        others.every(({ startedAt }) => (startedAt ?? 0) > seenAt)
      );
    }),
  );
}
