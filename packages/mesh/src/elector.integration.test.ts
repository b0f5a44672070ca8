import { setTimeout as sleep } from "node:timers/promises";
import type { Epoch } from "@ringrift/consensus/internal";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { badView } from "../test/bad-view.ts";
import { eventually, LocalCluster, type LocalNode } from "../test/local-cluster.ts";
import { noAgreedValue } from "./agreed.ts";
import type { Elector } from "./elector.ts";

let cluster: LocalCluster;
beforeEach(async () => {
  cluster = new LocalCluster();
  await cluster.reserve(3);
});
afterEach(() => cluster.close());

/** Another back end that has one leader, as etcd would. */
function outerElector(
  leader: string,
  epoch: Epoch,
  leads: () => boolean,
): Elector & { readonly heard: Epoch[] } {
  const heard: Epoch[] = [];
  return {
    kind: "etcd",
    heard,
    start: async () => undefined,
    view: () => ({
      leader,
      epoch,
      quorum: { configured: true, held: true, have: 1, need: 1 },
      leaseAgeMs: null,
      detail: "outer",
    }),
    leaseHeld: leads,
    agreed: () => noAgreedValue,
    agree: async () => noAgreedValue,
    hearEpoch: (epoch) => void heard.push(epoch),
    resign: async () => undefined,
    stop: async () => undefined,
  };
}

describe("a server whose leader another back end chooses", () => {
  it("shows the leader of that back end, checks it before each act, and never takes a leader from a frame", async () => {
    let leads = true;
    // A generation below that of the mesh, so that the third server goes on voting.
    const epoch = { generation: 0, term: 40 };
    const elector = outerElector("v1", epoch, () => leads);
    const first = await cluster.server(1, { elector });
    const second = await cluster.server(2, { elector: outerElector("v1", epoch, () => false) });
    // It still votes over the mesh, and a majority of the three is up.
    const third = await cluster.server(3);
    expect(first.mesh.status()).toMatchObject({
      leaderId: "server-1",
      isLeader: true,
      term: 40,
      epoch: "0.40",
      elector: { kind: "etcd", detail: "outer" },
    });
    await eventually(
      "requests for votes were dropped",
      () => (first.mesh.status().dropped.unwanted_election ?? 0) > 0,
    );
    await eventually("the follower names it", () => second.mesh.status().leaderId === "server-1");
    expect(first.mesh.status().epoch).toBe("0.40");
    await eventually("the third reaches all", () =>
      third.mesh.status().quorum.voters.every(({ reachable }) => reachable),
    );
    expect(third.mesh.status()).toMatchObject({ leaderId: null, quorum: { held: false, have: 1 } });
    expect(() => first.mesh.assertLeader()).not.toThrow();
    leads = false;
    expect(() => first.mesh.assertLeader()).toThrow(expect.objectContaining({ code: "NOT_LEADER" }));
  });

  it("steps aside while the others vote over the mesh, and takes over once most have changed", async () => {
    const old = await cluster.server(1);
    const other = await cluster.server(2);
    const agent = await cluster.agent(1);
    await eventually("the mesh has a leader", () => agent.mesh.status().leaderId !== null);
    const { leaderId, epoch } = agent.mesh.status();
    const elector = outerElector("v3", { generation: 2, term: 1 }, () => true);
    const moved = await cluster.server(3, { elector });
    const problemAt = ({ mesh }: LocalNode): unknown => mesh.status().servers?.[2]?.problem;
    await eventually("it is named", () => [old, other, moved].every((node) => problemAt(node) !== null));
    for (const node of [old, other, moved])
      expect(problemAt(node)).toEqual({
        summary: "server-3 has the etcd elector, but the other servers have the mesh elector",
        action: "Set RINGRIFT_ELECTOR=mesh on server-3, and restart it.",
      });
    await sleep(2000);
    expect(moved.mesh.status()).toMatchObject({ leaderId: null, epoch: "0.0" });
    for (const { mesh } of [old, other, agent]) expect(mesh.status()).toMatchObject({ leaderId, epoch });

    await other.mesh.stop();
    await cluster.server(2, { elector: outerElector("v3", { generation: 2, term: 1 }, () => false) });
    await eventually("it has heard of the other elector", () =>
      (old.mesh.status().elector?.detail ?? "").includes("switched to the etcd elector"),
    );
    expect(old.mesh.status().leaderId).toBeNull();
    expect(() => old.mesh.assertLeader()).toThrow(expect.objectContaining({ code: "NOT_LEADER" }));
    await eventually("the agent follows", () => agent.mesh.status().epoch === "2.1");
    // The status of the old server is not used again.
    await eventually("it is dropped", () => (agent.mesh.status().dropped.old_generation ?? 0) > 0);
    expect(agent.mesh.status()).toMatchObject({ leaderId: "server-3", quorum: { held: true } });
    await eventually("the new server has seen the old epoch", () =>
      elector.heard.some(({ generation }) => generation === 1),
    );
  });
});

it("a resumed leader waits for its successor's view, even if it republished its own first", async () => {
  const elector = outerElector("v1", { generation: 0, term: 1 }, () => true);
  const { mesh } = await cluster.server(1, { elector });
  // Pauses are detected from the first tick on.
  await sleep(200);
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + 30_000);
  onTestFinished(() => clock.mockRestore());
  expect(mesh.isWaking()).toBe(true);
  mesh.publishView(badView(1));
  elector.view = outerElector("v2", { generation: 0, term: 2 }, () => false).view;
  await sleep(1500);
  expect(mesh.isWaking()).toBe(true);
});
