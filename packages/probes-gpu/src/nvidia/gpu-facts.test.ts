import { expect, it } from "vitest";
import { type GpuFacts, toProcessList } from "./gpu-facts.ts";

const listOf = (fields: object) => toProcessList({ busId: "a", fault: null, ...fields } as GpuFacts);

it("tells job discovery whether a GPU is busy, idle, unreadable or faulty", () => {
  expect(
    listOf({ processes: [{ pid: 7, type: "C", name: "python", memoryBytes: { value: 1024 } }] }),
  ).toEqual({
    busId: "a",
    hasFault: false,
    processes: [{ pid: 7, name: "python", memoryBytes: 1024 }],
  });
  expect(listOf({ processes: [] }).processes).toEqual([]);
  expect(listOf({ processes: null }).processes).toBeNull();
  expect(listOf({ processes: [], fault: "lost" }).hasFault).toBe(true);
});
