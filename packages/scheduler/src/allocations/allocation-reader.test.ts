import type { ClusterAllocations } from "@ringrift/protocol/internal";
import { expect, it, vi } from "vitest";
import { AllocationReader } from "./allocation-reader.ts";
import type { AllocatedNode, AllocationSource } from "./allocation-source.ts";

const managing =
  (names: readonly string[], node: Partial<AllocatedNode> = {}): AllocationSource =>
  async () => ({
    isConnected: true,
    nodes: new Map(names.map((name) => [name, { jobs: [], outage: null, gap: null, ...node }])),
  });
const failing: AllocationSource = () => Promise.reject(new Error("No response."));
const completeness = ({ nodes }: ClusterAllocations): object =>
  Object.fromEntries([...nodes].map(([id, { isComplete }]) => [id, isComplete]));

function readerOf(slurm: AllocationSource, kubernetes: AllocationSource) {
  const reader = new AllocationReader();
  const sources = [
    { scheduler: "slurm", allocations: slurm },
    { scheduler: "kubernetes", allocations: kubernetes },
  ] as const;
  return (nodeIds: string[], agentIds: string[] = []) => reader.read(sources, { nodeIds, agentIds });
}

it("a failure makes the scheduler's nodes and new nodes incomplete", async () => {
  const read = readerOf(
    vi.fn(failing).mockImplementationOnce(managing(["a", "both"])),
    managing(["b", "both"]),
  );
  const ids = ["A.example", "b", "both", "unmanaged"];
  expect(completeness(await read(ids))).toEqual({ "A.example": true, b: true, both: true });
  const failed = await read([...ids, "new"]);
  expect(completeness(failed)).toEqual({ "A.example": false, b: true, both: false, new: false });
  expect(failed.problem).toBe("No response.");
});

it("a scheduler that has never responded affects all nodes that no other scheduler manages", async () => {
  expect(completeness(await readerOf(failing, managing(["b"]))(["a", "b"]))).toEqual({ a: false, b: true });
});

it("does not use the name of an agent that is not sampled", async () => {
  expect(completeness(await readerOf(managing(["a"]), managing([]))(["a.x"], ["a", "a.x"]))).toEqual({});
});

it.each(["worker-0", "host"])(
  "a worker pod named %s holds its Slurm jobs once, or is unknown",
  async (name) => {
    const jobs = [{ job: { kind: "slurm", id: "7", name: "", user: null }, gpus: 2 }] as const;
    const read = (slurm: AllocationSource) =>
      readerOf(slurm, managing(["host"], { slurmWorkers: [name] }))(["host"]);
    expect((await read(managing([name], { jobs }))).nodes.get("host")).toMatchObject({
      jobs,
      isComplete: true,
    });
    for (const slurm of [failing, managing([])]) {
      const unknown = await read(slurm);
      expect([completeness(unknown), unknown.problem]).toEqual([
        { host: false },
        expect.stringContaining("worker pod"),
      ]);
    }
  },
);
