import { createHost, type HostPlan } from "@ringrift/api/test-kit";
import { member, start } from "@ringrift/cluster-state/test-kit";
import { expect, it } from "vitest";

/** The state of node b on a follower that got a view without it, at this time in seconds. */
function stateOfUnlisted(second: number, plan: HostPlan): string | undefined {
  const leader = createHost({ members: [member("a")] });
  leader.report("a");
  leader.at(0);
  const view = leader.overview.leaderView();
  const follower = createHost({ id: "server-2", members: [member("a"), member("b")], ...plan });
  follower.mesh.isLeader = false;
  follower.at(0);
  if (view !== null) follower.overview.onMeshEvent({ type: "view", view });
  follower.at(second);
  return follower.overview.node("b")?.state;
}

it("a node without a report is healthy only while this server is starting and the leader does not list it", () => {
  const justStarted = { startedAtSeconds: start - 20 };
  expect(stateOfUnlisted(1, justStarted)).toBe("healthy");
  expect(stateOfUnlisted(10, justStarted)).toBe("unknown");
  expect(stateOfUnlisted(1, {})).toBe("unknown");
});

it.each([
  ["an agent", { id: "a", role: "agent" }, 100],
  ["a single server", { elector: "standalone" }, 100],
  ["one of several servers", {}, 39],
] as const)("a missing quorum counts against the score of %s only where one is needed", (_, plan, score) => {
  const host = createHost({ ...plan, members: [member("a")] });
  const { quorum } = host.mesh;
  host.mesh.isLeader = false;
  host.mesh.quorum = { ...quorum, held: false };
  host.report("a");
  host.at(0);
  expect(host.overview.status().score).toBe(score);
});
