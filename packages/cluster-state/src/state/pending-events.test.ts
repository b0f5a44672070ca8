import type { EventOccurrence, RecordedEvent } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { start } from "../mesh-status.test.kit.ts";
import { PendingEvents } from "./pending-events.ts";

const down = (nodeId: string): EventOccurrence => ({ name: "NODE_DOWN", data: { nodeId, reason: "" } });
const recorded = (nodeId: string, time: number): RecordedEvent => ({
  emitter: "server-2",
  start: 1,
  number: 1,
  time,
  epoch: null,
  name: "NODE_DOWN",
  data: { nodeId, reason: "seen otherwise" },
});

describe("events observed by a follower", () => {
  it("are recorded by the next leader, with their original time, if the previous one missed them", () => {
    const pending = new PendingEvents("server-1");
    pending.add(down("a"), start);
    pending.add(down("b"), start + 1);
    const untold = pending.take([recorded("a", start + 2)]);
    expect(untold).toEqual([{ occurrence: down("b"), time: start + 1 }]);
    expect(pending.take([])).toEqual([]);
  });

  it("are discarded if they describe the state that a server found at startup", () => {
    const pending = new PendingEvents("server-1");
    pending.add(down("a"), start);
    pending.onLeaderView(start + 1);
    expect(pending.take([])).toEqual([]);
  });

  it("are discarded once a later view arrives from the leader", () => {
    const pending = new PendingEvents("server-1");
    pending.onLeaderView(start - 1);
    pending.add(down("a"), start);
    pending.add(down("b"), start + 8);
    pending.onLeaderView(start + 10);
    expect(pending.take([]).map(({ occurrence }) => occurrence)).toEqual([down("b")]);
  });

  it("are recorded even if the same event also occurred earlier", () => {
    const pending = new PendingEvents("server-1");
    pending.add(down("a"), start);
    expect(pending.take([recorded("a", start - 60)])).toHaveLength(1);
  });
});
