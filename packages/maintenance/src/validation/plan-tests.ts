import type { Fault } from "@ringrift/protocol";
import { validationLimits } from "@ringrift/protocol/internal";
import type { MaintenanceConfig } from "../config/config-schema.ts";
import type { FabricLink } from "../host-actions.ts";
import { type TestedGpu, untested } from "./core/verdict.ts";
import { nodeTests, type PlannedTest, runNodeTest } from "./node-tests.ts";
import { rdmaTests } from "./rdma/rdma-test.ts";

interface TestedHost {
  readonly hostRoot: string;
  readonly gpus: readonly TestedGpu[];
  readonly faults: readonly Fault[];
}

/** The tests of a validation, in the order in which they run. A fabric test runs alone. */
export async function planTests(
  config: MaintenanceConfig,
  { hostRoot, gpus, faults }: TestedHost,
  fabric: FabricLink | undefined,
): Promise<readonly PlannedTest[]> {
  if (fabric !== undefined) return await rdmaTests(config.rdma, hostRoot, gpus, fabric);
  const tests = nodeTests(config, gpus, hostRoot, faults).map(
    (test): PlannedTest => ({ ...test, run: (signal) => runNodeTest(test, hostRoot, signal) }),
  );
  // Configurations that predate the loopback test can use its name or every slot, or have no test that a node could pass.
  const isReplaced = tests.some(({ name }) => name === "rdma");
  if (isReplaced || !(config.rdma.enabled ?? tests.length > 0)) return tests;
  const rdma = await rdmaTests(config.rdma, hostRoot, gpus);
  const noSlot = untested(`A validation has at most ${validationLimits.tests} tests.`, "Remove a site test.");
  const hasSlot = tests.length < validationLimits.tests;
  return [
    ...tests,
    ...rdma.map((test) => (hasSlot ? test : { ...test, isOptional: true, run: async () => noSlot })),
  ];
}
