import { createFault, type Fault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { eventOfFault } from "./host-events.ts";

const hot = (severity: Fault["severity"]): Fault =>
  createFault("gpu_overheating", "gpu:0000:65:00.0", "GPU 5 is at 91 °C", { severity });

it.each(["gpu", "gpu-presence"])("only a critical fault of the check %s is a GPU error", (check) => {
  expect(eventOfFault("gpu-1", check, hot("critical"))).toMatchObject({
    name: "GPU_ERROR",
    data: { nodeId: "gpu-1", gpu: "0000:65:00.0", reason: "GPU 5 is at 91 °C" },
  });
  expect(eventOfFault("gpu-1", check, hot("warning"))).toBeNull();
  expect(eventOfFault("gpu-1", check, hot("info"))).toBeNull();
});

it("a fault of the kernel log is no second event beside that of its error", () => {
  expect(eventOfFault("gpu-1", "xid", hot("critical"))).toBeNull();
});

it("a driver that hangs is one error of all GPUs", () => {
  const hung = createFault("gpu_driver_hung", "node", "nvidia-smi hangs", { severity: "critical" });
  expect(eventOfFault("gpu-1", "gpu", hung)).toMatchObject({ name: "GPU_ERROR", data: { gpu: "all" } });
});
