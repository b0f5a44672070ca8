// core: pure
import type { NodeHealth, NodeRun } from "@ringrift/protocol";

/** The Slurm runs of unreachable nodes whose ranks have all been started again elsewhere. */
export function requeuedRuns(
  nodes: readonly (Pick<NodeHealth, "runs"> & Partial<Pick<NodeHealth, "link">>)[],
): ReadonlySet<NodeRun> {
  const isDown = ({ link }: (typeof nodes)[number]): boolean => link === "down";
  const lost = nodes.filter(isDown).flatMap(({ runs }) => runs.filter(({ kind }) => kind === "slurm"));
  const running = new Map(lost.map(({ id }) => [id, [] as NodeRun[]]));
  for (const node of lost.length === 0 ? [] : nodes)
    for (const run of isDown(node) ? [] : node.runs) if (run.kind === "slurm") running.get(run.id)?.push(run);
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
