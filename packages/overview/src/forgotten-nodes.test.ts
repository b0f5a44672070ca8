import { createHost, type Host, type HostPlan } from "@ringrift/api/test-kit";
import { member, start } from "@ringrift/cluster-state/test-kit";
import type { LeaderView } from "@ringrift/protocol";
import { expect, it } from "vitest";

const revision = { origin: "test", number: 7 };
const ids = ({ overview }: Host): string[] => overview.orchestrator.getNodes().map(({ id }) => id);

function withDeadNodes(dead: readonly string[], plan: HostPlan = {}): Host {
  const members = [member("live"), ...dead.map((id) => member(id, { link: "down", lastSeenSeconds: 5 }))];
  const host = createHost({ ...plan, members });
  host.report("live");
  host.at(0);
  host.at(50);
  return host;
}

function forget(host: Host, dead: readonly string[]): void {
  host.mesh.members = [member("live")];
  host.overview.nodeTable.remove(dead, revision, new Map(dead.map((id) => [id, "Deleted."])));
}

it.each([[["a"]], [["a", "b", "c"]]])(
  "resolves the alert for %j, even in a server's first minute",
  (dead) => {
    const host = withDeadNodes(dead, { startedAtSeconds: start });
    const firing = (): number | undefined =>
      host.overview.alerts()?.filter(({ state }) => state === "firing").length;
    expect(host.names()).toContain("ALERT_FIRING");
    forget(host, dead);
    host.at(51);
    host.at(52);
    expect(firing()).toBe(0);
    expect(host.overview.leaderView()?.counts.total).toBe(1);
    expect(host.names().filter((name) => name === "NODE_FORGOTTEN")).toHaveLength(dead.length);
  },
);

it("an outdated view does not restore the node, whether received or saved", () => {
  const host = withDeadNodes(["a"]);
  const view = host.overview.leaderView() as LeaderView;
  forget(host, ["a"]);
  host.overview.onMeshEvent({ type: "view", view });
  expect(ids(host)).toEqual(["live"]);
  const restarted = createHost({ saved: host.overview.toSave(), members: [] });
  expect(ids(restarted)).toEqual(["live"]);
  expect(restarted.overview.nodeTable.revision()).toEqual(revision);
});

it("keeps a retirement until it is ended", () => {
  const host = withDeadNodes(["a"]);
  const { orchestrator } = host.overview;
  orchestrator.retire("a", "RMA");
  forget(host, ["a"]);
  expect(orchestrator.getNodeHealth("a")?.state).toBe("retired");
  orchestrator.unretire("a");
  expect(ids(host)).toEqual(["live"]);
});
