import { createFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { repairableNodes } from "./repairable-nodes.ts";
import { RecoveryServer } from "./server-recovery.test.kit.ts";

type Change = (server: RecoveryServer) => unknown;

async function faultyServer(change: Change): Promise<RecoveryServer> {
  const server = await RecoveryServer.create();
  server.node.loseGpu();
  change(server);
  await server.tick(600);
  await server.tick(10, 5);
  return server;
}

const broken = { ...createFault("gpu_broken", "gpu:1", "GPU 1 is broken"), ageSeconds: 60 };
const denied = { scheduler: "slurm", problem: "Not authorized.", nextStep: null };

it.each<[string, Change, string[] | undefined]>([
  ["a lost GPU", () => undefined, ["gpu-1"]],
  ["no permission to drain", ({ slurm }) => Object.assign(slurm, { access: async () => denied }), undefined],
  [
    "no reboot method",
    ({ slurm }) => Object.assign(slurm, { rebootWarnings: async () => [{ preventsReboot: true }] }),
    [],
  ],
  ["an older server", (server) => Object.assign(server, { isUpgraded: false }), []],
  ["a server on the host", (server) => Object.assign(server, { serverUrl: "ws://gpu-1.invalid/mesh" }), []],
  [
    "a second fault that a reboot hides",
    ({ node }) => node.report({ faults: [...node.health().faults, broken] }),
    [],
  ],
])("recommends only the commands that work with %s", async (_, change, repairable) => {
  expect((await faultyServer(change)).overview.recovery().remedies?.repairable).toEqual(repairable);
});

it("recommends no repair for a member of a shared incident", async () => {
  const { overview, node } = await faultyServer(() => undefined);
  const facts = {
    recovery: overview.recovery(),
    nodeOf: () => node.health(),
    canReboot: () => true,
    maxDrains: 3,
  };
  const alert = { node: "gpu-1", kind: "nvlink_down", state: "firing" } as const;
  const found = [null, "incident"].map((explainedBy) =>
    repairableNodes({ ...facts, alerts: [{ ...alert, explainedBy }] }),
  );
  expect(found).toEqual([["gpu-1"], []]);
});
