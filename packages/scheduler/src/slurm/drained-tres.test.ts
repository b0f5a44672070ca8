import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Controller } from "./controller.test.kit.ts";
import { drainedGpus } from "./drained-tres.ts";
import { parseGres } from "./gres.ts";
import { parseNode } from "./node.ts";

it.each([
  ["gres/gpu(IDX:0,2-3)(ecc)", "gpu:8", [0, 2, 3]],
  ["cpu(IDX:1)(a),gres/gpu(IDX:1)(b (c), d),gres/gpu(IDX:5)(no reason),mem(CNT:4096)(e)", "gpu:8", [1, 5]],
  ["gres/gpu:h100(CNT:2)(ecc)", "gpu:h100:8", [7, 6]],
  ["gres/gpu(IDX:8-9)(ecc)", "gpu:1g.10gb:14", [1]],
  ["gres/gpu_memory(CNT:2)(a),gres/nic(IDX:1)(b)", "gpu:8", []],
  ["gres/gpu(IDX:7-99999999999)(a)", "gpu:8", [7]],
])("%s on a node with %s drains the GPUs %j", (list, gres, positions) => {
  expect(drainedGpus(list, parseGres(gres)).map(({ position }) => position)).toEqual(positions);
});

it("reads any reason of a drained GPU, and never takes it for the node's", async () => {
  const words = fc.array(fc.constantFrom("ecc", "Reason=x", "State=DOWN", "(a),", "Comment=b", "[c]"));
  await fc.assert(
    fc.property(words, (parts) => {
      const reason = parts.join(" ");
      const line = `NodeName=n1 Gres=gpu:8 State=IDLE+DRAIN+DEGRADED AllocTRES= DrainedTRES=gres/gpu(IDX:3)(${reason}) CurrentWatts=0 Reason=fans [root@T1]`;
      const node = parseNode(line, "T") ?? expect.fail();
      expect([node.reason, drainedGpus(node.drainedTres ?? "", node.configured)]).toEqual([
        "fans",
        [{ position: 3, reason }],
      ]);
    }),
    { seed: 1 },
  );
});

it("lists a node with a drained GPU as in service", async () => {
  const controller = new Controller();
  controller.nodes.n2.state = "MIXED+DEGRADED DrainedTRES=gres/gpu(IDX:3)(ecc)";
  expect(await controller.slurm.serviceStates()).toMatchObject({
    inService: ["n1", "n2"],
    drainedGpus: [{ node: "n2", position: 3, reason: "ecc" }],
  });
});
