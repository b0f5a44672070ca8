import type { RecordedEvent } from "@ringrift/protocol";
import type { GpuInventory } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { groupFaults, type HistoryAlert } from "./fault-history.ts";

const gpu = (busId: string, serial: string, ...faults: string[]): GpuInventory["gpus"][number] => ({
  busId,
  index: 0,
  uuid: `GPU-${serial}`,
  serial,
  model: "H100",
  faults,
});
const event = (name: string, time: number, data: object): RecordedEvent => ({
  emitter: "n",
  start: 0,
  number: 1,
  epoch: null,
  name,
  time,
  data: { nodeId: "n", ...data },
});
const inventory = (time: number, ...gpus: GpuInventory["gpus"]): RecordedEvent =>
  event("GPU_INVENTORY", time, { driver: `v${time}`, gpus });
const xid = (time: number, more: object = {}): RecordedEvent =>
  event("GPU_ERROR", time, { gpu: "a", xid: 79, reason: "", action: "", ...more });
const alert = (since: number, resolvedAt: number | null = since + 100, subject = "gpu:a"): HistoryAlert => ({
  id: String(since),
  kind: "gpu_lost",
  subject,
  severity: "critical",
  summary: "",
  since,
  resolvedAt,
  isShared: false,
});
const counts = (...given: Parameters<typeof groupFaults>): object =>
  Object.fromEntries(groupFaults(...given).gpus.map(({ serial, faultCount }) => [serial, faultCount]));

it("a fault stays with the removed GPU, although its alert outlasts the replacement", () => {
  const events = [inventory(0, gpu("a", "old")), xid(1000), inventory(2000, gpu("a", "new", "gpu_lost"))];
  expect(groupFaults([alert(1000, null)], events, [])).toMatchObject({
    driver: "v2000",
    gpus: [
      { serial: "old", isInstalled: false, faults: [{ driver: "v0" }], xids: [{ xid: 79, count: 1 }] },
      { serial: "new", isInstalled: true, faults: [], xids: [] },
    ],
  });
});

it("an alert about several GPUs counts once for each of them, and for no replacement", () => {
  const events = ["B", "new"].map((serial, step) =>
    inventory(
      1000 + 50 * step,
      gpu("a", "A", "gpu_lost"),
      gpu("b", serial, "gpu_lost"),
      gpu("c", "C", "gpu_odd"),
    ),
  );
  expect(counts([alert(1000), alert(5000)], events, [])).toEqual({ A: 2, B: 1, new: 0, C: 0 });
});

it("faults follow a GPU to another slot", () => {
  const events = [inventory(0, gpu("a", "A"), gpu("b", "B")), inventory(2000, gpu("a", "B"), gpu("b", "A"))];
  expect(counts([alert(1000), alert(3000, null, "gpu:b")], events, [])).toEqual({ A: 2, B: 0 });
});

it("a fault before the first inventory has a serial number only if its Xid error names the GPU", () => {
  const events = [xid(1000, { uuid: "GPU-A" }), inventory(9000, gpu("a", "A"))];
  expect(counts([alert(1000), alert(2000)], events, [])).toEqual({ A: 1, null: 1 });
});

it("many other faults displace no GPU fault, and are counted", () => {
  const others = Array.from({ length: 101 }, (_, step) => alert(2000 + step, null, "node"));
  const { gpus, other } = groupFaults([alert(1000), ...others], [xid(1, { severity: "info" })], []);
  expect(gpus).toMatchObject([{ faultCount: 1, isInstalled: null, xids: [] }]);
  expect([other.faults.length, other.faultCount, other.faults[0]?.since]).toEqual([100, 101, 2100]);
});
