import type { EventOccurrence, RecordedEvent } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { start } from "../overview.test.kit.ts";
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

describe("what a server has seen that does not lead", () => {
  it("is told by the next leader where the last one did not, with the time at which it happened", () => {
    const pending = new PendingEvents("server-1");
    pending.add(down("a"), start);
    pending.add(down("b"), start + 1);
    const untold = pending.take([recorded("a", start + 2)]);
    expect(untold).toEqual([{ occurrence: down("b"), time: start + 1 }]);
    expect(pending.take([])).toEqual([]);
  });

  it("is no news when it is how a server that has just started found the cluster", () => {
    const pending = new PendingEvents("server-1");
    pending.add(down("a"), start);
    pending.onLeaderView(start + 1);
    expect(pending.take([])).toEqual([]);
  });

  it("is forgotten once the leader was heard later", () => {
    const pending = new PendingEvents("server-1");
    pending.onLeaderView(start - 1);
    pending.add(down("a"), start);
    pending.add(down("b"), start + 8);
    pending.onLeaderView(start + 10);
    expect(pending.take([]).map(({ occurrence }) => occurrence)).toEqual([down("b")]);
  });

  it("is told again when it happened before as well", () => {
    const pending = new PendingEvents("server-1");
    pending.add(down("a"), start);
    expect(pending.take([recorded("a", start - 60)])).toHaveLength(1);
  });
});
