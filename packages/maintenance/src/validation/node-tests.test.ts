import { createFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { maintenanceConfigSchema } from "../config/config-schema.ts";
import { nodeTests } from "./node-tests.ts";

it.each([
  ["timed_out", 145, "failed"],
  ["timed_out", 109, "could_not_test"],
  ["exited", 145, "could_not_test"],
] as const)("judges an all-reduce without output that %s after Xid %i as %s", (end, xid, outcome) => {
  const fault = createFault("gpu_error", "gpu:0", "GPU 0 aborted its workload", { xid });
  const test = nodeTests(maintenanceConfigSchema.parse({}), [], "/", [fault]).find(
    ({ name }) => name === "nccl",
  );
  const run = {
    end,
    code: null,
    stdout: "",
    stderr: "",
    killedBy: "SIGTERM",
    isTruncated: false,
    survivors: [],
  };
  expect(test?.judge(run).outcome).toBe(outcome);
});
