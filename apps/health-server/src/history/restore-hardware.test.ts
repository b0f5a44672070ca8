import { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import { expect, it, vi } from "vitest";
import { hardwareRestorer } from "./restore-hardware.ts";

it("restores the serial numbers of an offline node, and queries a node without records only once", async () => {
  const orchestrator = new HealthCheckOrchestrator();
  vi.spyOn(orchestrator, "getNodes").mockReturnValue(
    ["gpu-1", "cpu-1"].map((id) => ({ id, role: "agent" })) as never,
  );
  const gpus = [{ index: 0, busId: "0000:18:00.0", uuid: null, serial: "0132", model: "H100" }];
  const event = { name: "GPU_INVENTORY", data: { nodeId: "gpu-1", driver: "580.1", gpus } };
  const query = vi.fn(async ({ node }: { node: string }) => (node === "gpu-1" ? [event] : []));
  const restore = hardwareRestorer({ orchestrator, events: { query } as never, isSettled: () => true });
  await restore();
  await restore();
  expect(orchestrator.hardware.gpusOf("gpu-1")).toMatchObject([{ serial: "0132", name: "H100" }]);
  expect(orchestrator.hardware.gpusOf("cpu-1")).toBeUndefined();
  expect(query).toHaveBeenCalledTimes(2);
});
