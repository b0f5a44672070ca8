import type { NodeHealth } from "@ringrift/protocol";
import { gpuListSchema } from "@ringrift/protocol/internal";
import { node } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { composeGpus } from "./gpus.ts";

const gpu = {
  index: 0,
  uuid: "GPU-1",
  busId: "00000000:3B:00.0",
  name: "H100",
  state: "healthy",
  reason: "",
  utilizationRatio: 0.5,
  memoryUsedBytes: 60e9,
  memoryTotalBytes: 80e9,
  temperatureCelsius: 41,
  powerWatts: null,
} as const;

const gpuCheck = {
  check: "gpu",
  state: "healthy",
  reason: "",
  details: {},
  readings: [],
  observedAt: 90,
  durationSeconds: 0,
} as const;

describe("the list of GPUs", () => {
  it("joins a GPU with its values, their age and the last error of its bus", () => {
    const error = (at: number, gpu = "0000:3b:00.0") => ({
      id: `boot/${at}`,
      gpu,
      xid: 79,
      sxid: null,
      severity: "critical" as const,
      reason: `error at ${at}`,
      action: "reboot",
      bootId: "boot",
      at,
      foundAt: at,
      toldBefore: false,
    });
    const list = composeGpus(
      [
        node({
          gpus: [gpu],
          checks: [gpuCheck],
          gpuErrors: [error(50), error(60), error(70, "0000:af:00.0")],
        }),
      ],
      { nowSeconds: 100, wallSeconds: 100 },
    );
    expect(gpuListSchema.parse(list)).toEqual(list);
    expect(list.gpus).toMatchObject([
      {
        node: "gpu-1",
        temperatureCelsius: 41,
        powerWatts: null,
        memoryUsedBytes: 60e9,
        memoryTotalBytes: 80e9,
        ageSeconds: 10,
        lastError: { reason: "error at 60", at: 60 },
      },
    ]);
  });

  it("says whose work is on a GPU", () => {
    const owner = { kind: "slurm", id: "1", name: "llama", user: "alice" } as const;
    const process = { pid: 7, gpu: gpu.busId, memoryBytes: 1, command: "python3" };
    const job = { ...owner, startedAt: 1, processes: [process], omittedProcesses: 0 };
    const jobsOf = (fields: Partial<NodeHealth>) =>
      composeGpus([node({ gpus: [gpu], ...fields })], { nowSeconds: 0, wallSeconds: 0 }).gpus[0]?.jobs;
    expect(jobsOf({ jobs: [job] })).toEqual([owner]);
    expect(jobsOf({ jobs: [{ ...job, processes: [{ ...process, gpu: "other" }] }] })).toEqual([]);
    expect(jobsOf({ jobs: null })).toBeNull();
  });

  it("names nodes whose GPUs are not known, and neither servers nor nodes without any", () => {
    const nodes = [
      node({ id: "unknown", gpus: null }),
      node({ id: "none", gpus: [] }),
      node({ id: "server", role: "server" }),
    ];
    expect(composeGpus(nodes, { nowSeconds: 0, wallSeconds: 0 })).toMatchObject({
      gpus: [],
      unknownNodes: ["unknown"],
    });
  });
});
