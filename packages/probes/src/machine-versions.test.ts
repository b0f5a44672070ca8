import { createHostParts } from "@ringrift/probe-kit";
import { expect, it } from "vitest";
import { machineCheck } from "./machine.ts";

it("the machine check runs again when it can report a new VBIOS or adapter, but not when nvidia-smi fails", async () => {
  const parts = createHostParts();
  let report: object | null = null;
  const root = "/nonexistent";
  const { check, isOutdated } = machineCheck.start({
    ...{ procRoot: root, sysRoot: root, etcRoot: root, hostRoot: root, parts, nowSeconds: () => 0 },
    latest: { peek: () => ({ report }) },
  } as never);
  const run = async () => (await check(new AbortController().signal)).judgement.details;
  await run();
  report = { gpus: [{ uuid: "GPU-1", vbios: "96.00" }] };
  expect(isOutdated?.()).toBe(true);
  expect(await run()).toMatchObject({ vbios: { "GPU-1": "96.00" }, adapters: [] });
  report = null;
  expect(isOutdated?.()).toBe(false);
  parts.update("infiniband", [{ id: "mlx5_0/1", name: "", place: "", model: "", size: 1 }]);
  expect(isOutdated?.()).toBe(true);
  expect(await run()).toMatchObject({ adapters: [{ type: "RDMA" }] });
});
