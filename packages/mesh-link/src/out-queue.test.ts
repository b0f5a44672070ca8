import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { FrameKind } from "./limits/frame-budget.ts";
import { OutQueue, type Waiting } from "./out-queue.ts";

const kinds: readonly (FrameKind | null)[] = [
  "vote",
  "lead",
  "heartbeat",
  "membership",
  "status",
  "report",
  "question",
  null,
];
const frame = (kind: FrameKind | null, message: string, bytes = 10): Waiting => ({ kind, message, bytes });

function drain(queue: OutQueue): string[] {
  const texts: string[] = [];
  for (let next = queue.shift(); next !== null; next = queue.shift()) texts.push(String(next.message));
  return texts;
}

describe("the queue of a peer", () => {
  it("sends election before membership before status before reports before questions, each in order", () => {
    const queue = new OutQueue(1_000);
    for (const [kind, text] of [
      ["question", "q"],
      ["report", "r1"],
      ["status", "s"],
      ["membership", "m"],
      ["report", "r2"],
      ["lead", "l"],
      ["heartbeat", "h"],
      [null, "goodbye"],
    ] as const)
      queue.push(frame(kind, text));
    expect(drain(queue)).toEqual(["l", "goodbye", "m", "h", "s", "r1", "r2", "q"]);
    expect(queue.isEmpty).toBe(true);
  });

  it("keeps of statuses the newest", () => {
    const queue = new OutQueue(1_000);
    queue.push(frame("status", "old"));
    expect(queue.push(frame("status", "new")).map(({ message }) => message)).toEqual(["old"]);
    expect(drain(queue)).toEqual(["new"]);
  });

  it("drops the oldest report first when it is full, and a report that alone is too much", () => {
    const queue = new OutQueue(30);
    queue.push(frame("membership", "m"));
    queue.push(frame("report", "r1"));
    queue.push(frame("report", "r2"));
    expect(queue.push(frame("report", "r3")).map(({ message }) => message)).toEqual(["r1"]);
    expect(queue.push(frame("vote", "v", 15)).map(({ message }) => message)).toEqual(["r2", "r3"]);
    expect(queue.push(frame("report", "r4", 31)).map(({ message }) => message)).toEqual(["r4"]);
    expect(drain(queue)).toEqual(["v", "m"]);
  });

  it("never holds more than its limit, and returns every frame that it drops", async () => {
    const frames = fc.array(
      fc.record({
        kind: fc.constantFrom(...kinds.filter((kind) => kind !== "vote" && kind !== "lead" && kind !== null)),
        message: fc.string(),
        bytes: fc.integer({ min: 1, max: 40 }),
      }),
    );
    await fc.assert(
      fc.property(frames, (pushed) => {
        const queue = new OutQueue(100);
        let dropped = 0;
        for (const each of pushed) {
          dropped += queue.push(each).length;
          expect(queue.bytes).toBeLessThanOrEqual(100);
        }
        expect(drain(queue).length + dropped).toBe(pushed.length);
        expect(queue.bytes).toBe(0);
      }),
    );
  });
});
