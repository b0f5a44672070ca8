import { applyProposal, proposalText } from "@ringrift/decisions/internal";
import type { Silence } from "@ringrift/protocol";
import { expect, it, vi } from "vitest";
import { type RecoveryServer, serverWithFault } from "./server-recovery.test.kit.ts";

function replicate({ overview }: RecoveryServer, value: string, confirmed: boolean = true): void {
  overview.onMeshEvent({ type: "agreed", agreed: { value, stamp: "1.2", confirmed } });
}

function silence(server: RecoveryServer, match: Partial<Silence>, delaySeconds: number = 0): void {
  const at = server.overview.wallSeconds() + delaySeconds;
  const fields = { id: "4fa1", by: "", reason: "", at, until: at + 7200, ...match };
  replicate(server, applyProposal("", proposalText({ type: "silence", ...fields })));
}

const currentStep = ({ overview }: RecoveryServer): unknown => overview.recovery().repairs?.[0]?.steps.at(-1);

it.each<[Partial<Silence>, number, number]>([
  [{ node: "gpu-1" }, 0, 0],
  [{ node: "gpu-*", kind: "*" }, 0, 0],
  [{ label: "rack=r2" }, 0, 0],
  [{ label: "rack=r3" }, 0, 1],
  [{ node: "gpu-2" }, 0, 1],
  [{ node: "gpu-1", kind: "gpu_lost" }, 0, 1],
  [{ node: "gpu-1" }, 3600, 1],
])("with the silence %j starting in %d s, reboots %d times", async (match, delay, reboots) => {
  const server = await serverWithFault();
  server.node.report({ labels: { rack: "r2" } });
  silence(server, match, delay);
  await server.tick(10, 8);
  expect([server.node.count("approve_reboot"), server.node.reboots]).toEqual([reboots, reboots]);
});

it("waits without a timeout, and continues when the silence expires", async () => {
  const server = await serverWithFault();
  silence(server, { node: "gpu-1" });
  await server.tick(600, 11);
  expect(currentStep(server)).toMatchObject({ state: "waiting", detail: expect.stringContaining("4fa1") });
  await server.tick(600, 2);
  expect(server.node.reboots).toBe(1);
});

it.each([
  ["unconfirmed", "", false],
  ["unreadable", "{", true],
])("waits while the silences are %s", async (_, value, confirmed) => {
  const server = await serverWithFault();
  replicate(server, value, confirmed);
  await server.tick(10, 8);
  expect(server.node.reboots).toBe(0);
  replicate(server, "");
  await server.tick(10, 8);
  expect(server.node.reboots).toBe(1);
});

it.each([
  ["cancels it", "waiting", 1],
  ["cannot cancel it", "failed", 0],
])("a silence during the approval prevents the reboot if the agent %s", async (_, state, reboots) => {
  const server = await serverWithFault();
  const { node } = server;
  const receive = node.receive.bind(node);
  vi.spyOn(node, "receive").mockImplementation((order) => {
    if (order.type === "approve_reboot" && node.count(order.type) === 0) {
      silence(server, { node: "gpu-1" });
      const { faults, bootId } = node.health();
      server.report(node.id, { faults, bootId, maintenance: { reboot: { alert: order.alert } } });
    }
    return order.type === "cancel_reboot" && state === "failed"
      ? Promise.reject(new Error("Too old."))
      : receive(order);
  });
  await server.tick(10, 10);
  expect([node.reboots, currentStep(server)]).toMatchObject([0, { step: "reboot", state }]);
  replicate(server, "");
  await server.tick(10, 3);
  expect(node.reboots).toBe(reboots);
});

it("waits without a timeout while the silences are unconfirmed", async () => {
  const server = await serverWithFault();
  await server.tick(10, 3);
  server.confirmDecisions(false);
  await server.tick(600, 4);
  server.confirmDecisions(true);
  await server.tick(10, 2);
  expect(server.node.reboots).toBe(1);
});
