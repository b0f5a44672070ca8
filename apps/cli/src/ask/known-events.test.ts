import { expect, it } from "vitest";
import { KnownEvents } from "./known-events.ts";

it("knows the last events, and forgets those that are long past", () => {
  const known = new KnownEvents(10);
  const event = (id: number) => ({ source: "/ringrift/gpu-1", id: String(id) });
  for (let id = 0; id < 35; id += 1) expect(known.add(event(id))).toBe(true);
  for (let id = 25; id < 35; id += 1) expect(known.add(event(id))).toBe(false);
  expect(known.add({ source: "/ringrift/gpu-2", id: "34" })).toBe(true);
  expect(known.add(event(0))).toBe(true);
});
