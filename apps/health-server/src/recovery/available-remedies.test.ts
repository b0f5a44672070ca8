import { createFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { repairableNodes } from "./repairable-nodes.ts";
import { RecoveryServer, repairUntil, serverWithFault } from "./server-recovery.test.kit.ts";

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
  const alert = { id: "a", since: 0, node: "gpu-1", kind: "nvlink_down", state: "firing" } as const;
  const found = [null, "incident"].map((explainedBy) =>
    repairableNodes({ ...facts, alerts: [{ ...alert, explainedBy }] }),
  );
  expect(found).toEqual([["gpu-1"], []]);
});

const drain = (server: RecoveryServer) =>
  server.request("POST", "nodes/gpu-1/drain", { reason: "Do not reboot" });

it.each<[string, string, (server: RecoveryServer) => Promise<unknown>, string[]]>([
  ["in response to the fault", "advise", (server) => server.tick(10, 5).then(() => drain(server)), ["gpu-1"]],
  [
    "before the fault",
    "advise",
    async (server) => {
      server.node.recover();
      await drain(server);
      await server.tick(600);
      server.node.loseGpu();
    },
    [],
  ],
  ["to take over an automatic drain", "act", (server) => server.tick(10, 5).then(() => drain(server)), []],
  [
    "to stop a manual repair",
    "advise",
    async (server) => {
      await server.tick(10, 5);
      server.slurm.jobs.set("gpu-1", ["7"]);
      await server.request("POST", "nodes/gpu-1/repair", {});
      await repairUntil(server, 1);
      await server.tick(10, 2);
      await drain(server);
    },
    [],
  ],
])(
  "when an operator drained the node %s, recommends a repair only if nothing suggests a hold",
  async (_, policy, act, repairable) => {
    const server = await serverWithFault(`gpu_lost: { recovery: ${policy} }`);
    await act(server);
    await server.tick(10, 5);
    expect(server.overview.recovery()).toMatchObject({ drains: [{ alert: null }], remedies: { repairable } });
  },
);
