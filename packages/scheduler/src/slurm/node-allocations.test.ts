import { expect, it } from "vitest";
import type { AllocatedNode } from "../allocations/allocation-source.ts";
import { parseGres } from "./gres.ts";
import { parseNode } from "./node.ts";
import { allocationsOf } from "./node-allocations.ts";

const job = { kind: "slurm", id: "1", name: "", user: "ada" } as const;

function read(fields: string, held: readonly string[] = [], isExclusive = false): AllocatedNode {
  const node = parseNode(`NodeName=n1 ${fields} Reason=not State=DOWN`, "MARK") ?? expect.fail();
  return allocationsOf(
    node,
    held.map((list) => ({
      owner: job,
      state: "RUNNING",
      submitTime: "",
      nodes: ["n1"],
      isExclusive,
      gres: new Map([["n1", parseGres(list)]]),
    })),
  );
}

it.each([
  ["gpu:a100:4(S:0,1),gpu:h100:4", "gpu:a100:2(IDX:0,3),gpu:h100:1(IDX:4)", 3, true],
  ["gpu:4,gpumem:80G,nic:2", "nic:1(IDX:0),gpu:(null):1(IDX:0),gpumem(CNT:9)", 1, true],
  ["gpu:4", "gpu(CNT:2)", 2, true],
  ["gpu:2,shard:16", "shard:4(4/8,0/8)", 0.5, false],
  ["gpu:2,shard:1K", "shard:128", 0.25, false],
  ["gpu:2,mps:200", "mps:50(IDX:0)", 0.5, false],
  ["gpu:a100_3g.20gb:2", "gpu:a100_3g.20gb:1(IDX:0)", 3 / 7, false],
])("on a node with %s, %s is %d GPUs", (configured, used, gpus, isComplete) => {
  const { jobs, gap } = read(`Gres=${configured} GresUsed=${used} State=MIXED`, [used]);
  expect([jobs, gap === null]).toEqual([[{ job, gpus }], isComplete]);
});

it("an exclusive job holds GPUs that it did not request", () => {
  expect(read("Gres=gpu:4 GresUsed=gpu:0 State=ALLOCATED", [""], true).jobs).toEqual([{ job, gpus: 4 }]);
  expect(read("Gres=gpu:4 GresUsed=gpu:0 State=ALLOCATED", [""]).jobs).toEqual([]);
});

it("a node is incomplete while unlisted jobs or untracked GPUs are allocated", () => {
  expect(read("Gres=gpu:4 GresUsed=gpu:2 State=MIXED", ["gpu:1"]).gap).toContain("PrivateData");
  expect(read("Gres=gpu:4 GresUsed=gpu:0 State=ALLOCATED").gap).toContain("PrivateData");
  expect(read("Gres=(null) State=MIXED").gap).toContain("gres.conf");
  expect(read("Gres=(null) State=IDLE").gap).toBeNull();
});

it.each([
  ["MIXED+DRAIN", "drained"],
  ["DOWN*+DRAIN", "down"],
  ["IDLE+NOT_RESPONDING", "down"],
  ["IDLE+POWER_DOWN", null],
])("the outage of %s is %s", (state, outage) => {
  expect(read(`State=${state}`).outage).toBe(outage);
});

it.each([
  ["IDLE+DRAIN Reason=Prolog error", true],
  ["IDLE+DRAIN Reason=Reboot ASAP", undefined],
  ["IDLE+DRAIN Reason=driver upgrade", undefined],
])("tells whether Slurm drained the node after a failure: %s", (state, isFailure) => {
  const node = parseNode(`NodeName=n1 State=${state}`, "MARK") ?? expect.fail();
  expect(allocationsOf(node, []).isFailure).toBe(isFailure);
});
