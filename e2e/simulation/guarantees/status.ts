import { checkCluster, checkNode, pluginLine } from "@ringrift/cli/test-kit";
import { now } from "@ringrift/health-server/test-kit";
import { bounds, problemsOf } from "./expectations.ts";
import type { Guarantee, Sample } from "./guarantee.ts";

/** No interface says OK beside a problem, and the totals include every member. */
export const status: Guarantee = (world, { exercised, violated }) => {
  return {
    onSample: (sample) => {
      const problems = problemsOf(world).filter(({ needsAttention }) => needsAttention);
      for (const { identity, hosts } of problems)
        exercised(hosts.length > 1 ? "shutdowns of several nodes" : "critical faults", identity);
      const claims = problems.flatMap((problem) => {
        const claim = greenClaim(
          sample,
          problem.hosts.map(({ id }) => id),
        );
        return claim === undefined ? [] : { ...problem, claim };
      });
      for (const { name, claim } of claims) violated(`Despite ${name}, ${sample.server} says "${claim}".`);

      const members = world.hosts.filter(
        ({ isMember, removedAt }) => isMember && now() - removedAt > bounds.display,
      );
      const { total, gpus } = sample.status.counts;
      if (sample.alerts === null || now() - world.servers.leaderSince < bounds.display) return;
      for (const { absence } of members)
        if (absence !== undefined) exercised("absent nodes in the totals", absence);
      if (Math.min(total, sample.dashboard.counts.total, gpus / 8) < members.length)
        violated(`${sample.server} counts ${total} of ${members.length} nodes, and ${gpus} GPUs.`);
    },
  };
};

function greenClaim({ status, dashboard }: Sample, nodes: readonly string[]): string | undefined {
  if (dashboard.headline.severity === "ok") return dashboard.headline.title;
  const passed = [checkCluster(status), ...nodes.map((id) => checkNode(status, id))].find(
    (check) => check?.exitCode === 0,
  );
  return passed ? pluginLine(passed) : undefined;
}
