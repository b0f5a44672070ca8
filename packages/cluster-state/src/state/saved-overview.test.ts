import type { LeaderView, ViewNode } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { lostGpu, start } from "../mesh-status.test.kit.ts";
import type { DatedView } from "./dated-view.ts";
import { urgentPart } from "./saved-overview.ts";

const node = (state: ViewNode["state"], id: string, ageSeconds = 0): ViewNode => ({
  id,
  role: "agent",
  state,
  faults: [{ ...lostGpu, ageSeconds }],
  stoppedSeconds: null,
});
function saved(gate: string, ...nodes: readonly ViewNode[]): DatedView {
  return {
    view: { gate: { state: gate }, nodes, alerts: [], notifications: [] } as unknown as LeaderView,
    at: start,
  };
}

describe("the state that a server must save immediately", () => {
  it("changes with a pause and whenever a node goes offline or returns", () => {
    const parts = [
      null,
      saved("running"),
      saved("paused"),
      saved("running", node("offline", "gpu-1")),
      saved("running", node("offline", "gpu-2")),
      saved("running", node("offline", "gpu-1"), node("offline", "gpu-2")),
    ].map(urgentPart);
    expect(new Set(parts).size).toBe(parts.length);
  });

  it("changes when a notification is delivered, but not with its age", () => {
    const part = (ageSeconds: number, deliveries: readonly object[]): string => {
      const view = { ...saved("running").view, notifications: [{ id: "a", ageSeconds, deliveries }] };
      return urgentPart({ view: view as unknown as LeaderView, at: start });
    };
    expect(part(1, [{ receiver: "pager" }])).not.toBe(part(1, []));
    expect(part(2, [])).toBe(part(1, []));
  });

  it("does not change with a fault's age, or with an unhealthy node that still responds", () => {
    const before = urgentPart(saved("running", node("offline", "gpu-1", 10)));
    expect(urgentPart(saved("running", node("offline", "gpu-1", 11)))).toBe(before);
    expect(urgentPart(saved("running", node("offline", "gpu-1"), node("unhealthy", "gpu-2")))).toBe(before);
  });
});
