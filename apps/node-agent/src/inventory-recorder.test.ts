import { createFault, type GpuStatus } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { InventoryRecorder } from "./inventory-recorder.ts";

const gpu = { index: 0, busId: "a", uuid: "GPU-1", serial: "S1", name: "H100" } as GpuStatus;
const lost = { ...createFault("gpu_lost", "gpu:a", "GPU 0 fell off the bus"), ageSeconds: 0 };

it("records at startup, after a replacement or driver upgrade, and otherwise monthly", () => {
  const recorder = new InventoryRecorder();
  const next = { ...gpu, uuid: "GPU-2", serial: "S2" };
  expect(recorder.next([gpu], "580", [], 0)).toMatchObject({ gpus: [{ serial: "S1" }] });
  expect(recorder.next([], undefined, [], 1)).toBeNull();
  expect(recorder.next([gpu], "580", [], 2)).toBeNull();
  expect(recorder.next([next], "580", [], 3)).toMatchObject({ gpus: [{ serial: "S2" }] });
  expect(recorder.next([next], "590", [], 4)).toMatchObject({ driver: "590" });
  expect(recorder.next([next], "590", [], 31 * 86_400)).not.toBeNull();
});

it("records a fault with the last known driver, and a flapping one only twice", () => {
  const recorder = new InventoryRecorder();
  recorder.next([gpu], "580", [], 0);
  const records = Array.from({ length: 100 }, (_, step) =>
    recorder.next([gpu], undefined, step % 2 ? [lost] : [], step * 60),
  );
  expect(records.filter(Boolean)).toMatchObject(
    Array(2).fill({ driver: "580", gpus: [{ faults: ["gpu_lost"] }] }),
  );
  recorder.next([gpu], "580", [], 7000);
  expect(recorder.next([gpu], "580", [lost], 7001)).not.toBeNull();
});
