import { createFault, type FaultKind } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { serverWithFault } from "./server-recovery.test.kit.ts";

it.each<FaultKind>(["gpu_needs_reset", "gpu_memory_errors", "gpu_repair_pending", "gpu_error"])(
  "%s on a broken GPU gives the same advice, and still follows its own policy",
  async (kind) => {
    const server = await serverWithFault("gpu_needs_reset: { recovery: drain }");
    const faults = [
      createFault(kind, "gpu:0000:3b:00.0", "Xid 64 on GPU 1"),
      createFault("gpu_broken", "gpu:0000:3b:00.0", "GPU 1 has a row remapping failure"),
      createFault("nvlink_down", "gpu:0000:5d:00.0", "GPU 2: NVLink down"),
    ];
    server.node.report({ faults: faults.map((fault) => ({ ...fault, ageSeconds: 3600 })) });
    await server.tick(20, 5);
    const actionOf = (of: string): string | undefined =>
      server.overview.alerts()?.find((alert) => alert.kind === of)?.action;
    expect([actionOf(kind), actionOf("nvlink_down")]).toEqual([faults[1]?.action, faults[2]?.action]);
    expect(server.slurm.isDrained("gpu-1")).toBe(kind === "gpu_needs_reset");
  },
);
