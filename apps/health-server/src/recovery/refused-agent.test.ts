import { member } from "@ringrift/cluster-state/test-kit";
import { createFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { RequeueScene } from "../requeue/server-requeues.test.kit.ts";

const address = "10.0.0.2";
const fault = createFault("agent_refused", "node", "agent rejected: version 0.3.0 is incompatible");

it("leaves the node of a rejected agent and its job alone, with one warning", async () => {
  const scene = await RequeueScene.create();
  const { server } = scene;
  server.server.loadRules("requeue: act\nfaults:\n  gpu_lost: { recovery: repair }\n");
  scene.stuckAt = Number.POSITIVE_INFINITY;
  scene.change({ nodes: ["gpu-1", "gpu-2"] });
  scene.peers = { "gpu-2": [] };
  server.others[0] = member("gpu-2", { address });
  await scene.pass(600);

  scene.peers = {};
  for (let seconds = 0; seconds < 1800; seconds += 20) {
    server.others[0] = member("gpu-2", { address, link: "down", lastSeenSeconds: seconds });
    server.emit({ type: "refused", refusal: { nodeId: "gpu-2", address, fault, lastsSeconds: 40 } });
    await scene.pass(20);
  }

  expect(server.overview.node("gpu-2")?.state).toBe("unknown");
  expect(server.overview.alerts()).toMatchObject([
    { kind: "agent_refused", severity: "warning", state: "firing" },
  ]);
  expect(server.slurm.calls.flatMap(({ act }) => (act.endsWith("drain") ? act : []))).toEqual([]);
  expect([scene.commands, server.peer.reboots]).toEqual([[], 0]);
});
