import type { GpuStatus } from "@ringrift/protocol";
import { type DrainedGpu, SchedulerError } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { RecoveryServer } from "./server-recovery.test.kit.ts";

const gpus = [0, 1].map(
  (index): GpuStatus => ({
    ...{
      index,
      uuid: `GPU-${index}`,
      busId: `0000:1${index}:00.0`,
      name: "H100",
      state: "healthy",
      reason: "",
    },
    ...{
      utilizationRatio: 0,
      memoryUsedBytes: 0,
      memoryTotalBytes: 1,
      temperatureCelsius: 30,
      powerWatts: 70,
    },
  }),
);

it("counts no drained GPU as usable until Slurm resumes it, even across an outage and an election", async () => {
  const server = await RecoveryServer.create();
  const usableAfter = async (drainedGpus: readonly DrainedGpu[] | null): Promise<unknown[]> => {
    const serviceStates = async (): Promise<object> => {
      if (drainedGpus === null) throw new SchedulerError("timed out", { code: "SCHEDULER_FAILED" });
      return { inService: ["gpu-1", "gpu-2"], unavailable: new Map(), drainedGpus };
    };
    Object.assign(server.slurm, { serviceStates });
    for (let step = 0; step < 9; step += 1)
      await server.step(10, () => ["gpu-1", "gpu-2"].map((id) => server.report(id, { gpus })));
    const resources = (await server.request("GET", "resources")) as {
      groups?: { gpus: { usable: number } }[];
    };
    return [resources.groups?.[0]?.gpus.usable, server.overview.leaderView()?.counts.usableGpus];
  };
  expect(await usableAfter([{ node: "gpu-1", position: 1, reason: "ecc" }])).toEqual([3, 3]);
  expect(await server.request("GET", "nodes/gpu-1")).toMatchObject({
    node: {
      state: "healthy",
      gpus: [{ state: "healthy" }, { state: "degraded", reason: "drained in Slurm: ecc" }],
    },
  });
  server.elect();
  expect(await usableAfter(null)).toEqual([3, 3]);
  expect(await usableAfter([])).toEqual([4, 4]);
});
