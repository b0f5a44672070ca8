import type { LeaderView, OpenFault, ViewNode } from "@ringrift/protocol";
import { node } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { lostGpu, start } from "../mesh-status.test.kit.ts";
import { fillFromView, offlineNodes, viewAt } from "./dated-view.ts";

const fault = (kind: string, ageSeconds: number): OpenFault => ({ ...lostGpu, kind, ageSeconds });
const faulty = (id: string, fields: Partial<ViewNode> = {}): ViewNode => ({
  id,
  role: "agent",
  state: "unhealthy",
  faults: [fault("gpu_lost", 100)],
  stoppedSeconds: null,
  ...fields,
});
const view = (nodes: readonly ViewNode[], fields: Partial<LeaderView> = {}): LeaderView =>
  ({ nodes, faults: [lostGpu], omitted: 0, ...fields }) as LeaderView;

describe("the leader's view", () => {
  it("ages until a new one arrives, and ignores a backward clock step", () => {
    const dated = { view: view([faulty("a")]), at: start };
    expect(viewAt(dated, start + 7)).toMatchObject({
      faults: [{ ageSeconds: 7 }],
      nodes: [{ id: "a", faults: [{ ageSeconds: 107 }] }],
    });
    expect(viewAt(dated, start)).toBe(dated.view);
    expect(viewAt(dated, start - 7)).toBe(dated.view);
  });

  it("fills in the state of unknown nodes and leaves the others unchanged", () => {
    const unknown = { state: "unknown", status: "unknown" } as const;
    const nodes = [
      node({ id: "a", ...unknown }),
      node({ id: "b", state: "degraded" }),
      node({ id: "c", ...unknown }),
    ];
    const filled = fillFromView(nodes, view([faulty("a"), faulty("b")]), false);
    expect(filled.map(({ id, state, status }) => [id, state, status])).toEqual([
      ["a", "unhealthy", "unhealthy"],
      ["b", "degraded", "healthy"],
      ["c", "unknown", "unknown"],
    ]);
    expect(filled[0]?.faults).toEqual([fault("gpu_lost", 100)]);
  });

  it("does not report a reconnected node as offline", () => {
    const stateWith = (link: "alive" | "down") =>
      fillFromView(
        [node({ id: "a", state: "unknown", link })],
        view([faulty("a", { state: "offline" })]),
        true,
      )[0]?.state;
    expect([stateWith("alive"), stateWith("down")]).toEqual(["unknown", "offline"]);
  });

  it("implies that unlisted nodes are healthy only if it is complete", () => {
    const nodes = [node({ id: "c", state: "unknown" })];
    const stateWith = (omitted: number, isComplete: boolean) =>
      fillFromView(nodes, view([], { omitted }), isComplete)[0]?.state;
    expect([stateWith(0, true), stateWith(1, true), stateWith(0, false)]).toEqual([
      "healthy",
      "unknown",
      "unknown",
    ]);
  });

  it("lists offline nodes with their last-seen time, excluding servers and briefly stopped nodes", () => {
    const offline = (id: string, ...faults: readonly OpenFault[]) => faulty(id, { state: "offline", faults });
    const nodes = [
      offline("a", fault("node_down", 100)),
      offline("b", fault("node_not_back", 900)),
      offline("c"),
      { ...offline("coord-1", fault("node_down", 100)), role: "server" as const },
      faulty("d"),
    ];
    expect(offlineNodes({ view: view(nodes), at: start })).toEqual([
      { id: "a", knownSince: start - 100, lastSeenAt: start - 100, left: false },
      { id: "b", knownSince: start - 900, lastSeenAt: start - 900, left: true },
    ]);
  });
});
