import type { ClusterAllocations } from "@ringrift/protocol/internal";
import { expect, it, vi } from "vitest";
import type { AllocationSource } from "./allocation-source.ts";
import { combineSources } from "./combine-sources.ts";

const managing =
  (...names: string[]): AllocationSource =>
  async () => ({
    isConnected: true,
    nodes: new Map(names.map((name) => [name, { jobs: [], outage: null, gap: null }])),
  });
const failing: AllocationSource = () => Promise.reject(new Error("No response."));
const completeness = ({ nodes }: ClusterAllocations): object =>
  Object.fromEntries([...nodes].map(([id, { isComplete }]) => [id, isComplete]));

it("a failure makes the scheduler's nodes and new nodes incomplete", async () => {
  const read = combineSources([
    vi.fn(failing).mockImplementationOnce(managing("a", "both")),
    managing("b", "both"),
  ]);
  const ids = ["A.example", "b", "both", "unmanaged"];
  expect(completeness(await read(ids))).toEqual({ "A.example": true, b: true, both: true });
  const failed = await read([...ids, "new"]);
  expect(completeness(failed)).toEqual({ "A.example": false, b: true, both: false, new: false });
  expect(failed.problem).toBe("No response.");
});

it("a scheduler that has never responded affects all nodes that no other scheduler manages", async () => {
  expect(completeness(await combineSources([failing, managing("b")])(["a", "b"]))).toEqual({
    a: false,
    b: true,
  });
});
