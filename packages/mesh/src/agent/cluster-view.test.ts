import type { MemberFrame, StatusFrame } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { ClusterView } from "./cluster-view.ts";

function member(id: string, link: MemberFrame["link"]): MemberFrame {
  return { id, role: "agent", link, lastSeenMs: 0, reason: "", accusers: [], version: "1" };
}

function status(changes: Partial<StatusFrame>): StatusFrame {
  return {
    type: "status",
    leaderId: "server-1",
    leaderVoter: "v1",
    term: 1,
    epoch: "1.1",
    quorum: { configured: true, held: true, have: 3, need: 2, voters: [] },
    members: [],
    full: true,
    ...changes,
  };
}

describe("an agent uses the status of", () => {
  it("one of two servers with the same status, and stays with it", () => {
    const clusterView = new ClusterView();
    clusterView.hear("v1", status({ members: [member("gpu-1", "down")] }), 0);
    clusterView.hear("v2", status({ members: [member("gpu-1", "suspect")] }), 10);
    expect(clusterView.latest(10)?.voter).toBe("v1");
    expect(clusterView.members(10).get("gpu-1")?.frame.link).toBe("down");
  });

  it("a server that knows a leader, then one that only reaches a majority, then the others", () => {
    const clusterView = new ClusterView();
    const alone = { leaderId: null, leaderVoter: null };
    clusterView.hear("v3", status({ ...alone, quorum: { ...status({}).quorum, held: false, have: 1 } }), 0);
    expect(clusterView.latest(0)?.voter).toBe("v3");
    clusterView.hear("v2", status(alone), 0);
    expect(clusterView.latest(0)?.voter).toBe("v2");
    clusterView.hear("v1", status({}), 0);
    expect(clusterView.latest(0)?.voter).toBe("v1");
  });

  it("the higher epoch, and of generations only the newest that it ever heard of", () => {
    const clusterView = new ClusterView();
    clusterView.hear("v1", status({ epoch: "1.9" }), 0);
    clusterView.hear("v2", status({ epoch: "1.10" }), 0);
    expect(clusterView.latest(0)?.voter).toBe("v2");
    expect(clusterView.hear("v3", status({ epoch: "2.1" }), 0)).toBe(true);
    expect(clusterView.latest(0)?.voter).toBe("v3");
    expect(clusterView.hear("v2", status({ epoch: "1.11" }), 0)).toBe(false);
    clusterView.forget("v3");
    expect(clusterView.latest(0)).toBeNull();
  });

  it("no server after five seconds without a new one, and still has the last list of members", () => {
    const clusterView = new ClusterView();
    expect(clusterView.lastHeardAt).toBeNull();
    clusterView.hear("v1", status({ members: [member("gpu-1", "alive")] }), 0);
    expect(clusterView.latest(5_000)).not.toBeNull();
    expect(clusterView.latest(5_001)).toBeNull();
    expect([...clusterView.members(5_001).keys()]).toEqual(["gpu-1"]);
    expect(clusterView.lastHeardAt).toBe(0);
  });

  it("a change on top of the list of the same server, and a full list instead of it", () => {
    const clusterView = new ClusterView();
    clusterView.hear("v1", status({ members: [member("gpu-1", "alive"), member("gpu-2", "alive")] }), 0);
    clusterView.hear("v1", status({ members: [member("gpu-2", "down")], full: false }), 1);
    expect([...clusterView.members(1).values()].map(({ frame }) => frame.link)).toEqual(["alive", "down"]);
    clusterView.hear("v1", status({ members: [member("gpu-2", "down")] }), 2);
    expect([...clusterView.members(2).keys()]).toEqual(["gpu-2"]);
  });
});
