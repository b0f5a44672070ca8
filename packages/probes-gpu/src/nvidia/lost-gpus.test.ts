import { describe, expect, it } from "vitest";
import { findLostGpus, type GpuExpectation } from "./lost-gpus.ts";

const busId = (index: number): string => `0000:0${index}:00.0`;
const onBus = (count: number, driver = "nvidia") =>
  Array.from({ length: count }, (_, index) => ({ busId: busId(index), slotWidth: 16, driver }));

/** The faults of a host on which only these GPUs answer. */
function faultsOf(present: readonly number[], expectation: Partial<GpuExpectation>): string[] {
  const hardware = { pciGpus: [], driverLoaded: true };
  const all = { seen: new Map(), calledLost: [], missing: [], expectedGpus: null, hardware, ...expectation };
  const { lost, faults } = findLostGpus(all, new Set(present.map(busId)));
  expect(faults.filter(({ kind }) => kind === "gpu_lost")).toEqual(lost.map(({ fault }) => fault));
  return faults.map(({ subject, summary }) => `${subject}: ${summary}`);
}

describe("GPUs that should answer", () => {
  const seen = new Map([[busId(3), { index: 3, uuid: "GPU-3", busId: busId(3), name: "H100" }]]);

  it("are lost, each by its name, once they do not", () => {
    expect(faultsOf([0, 1, 2], { seen, calledLost: [busId(3)], missing: [busId(3), busId(4)] })).toEqual([
      "gpu:0000:03:00.0: GPU 3 (0000:03:00.0) is lost: nvidia-smi no longer lists it",
      "gpu:0000:04:00.0: GPU 0000:04:00.0 is on the PCI bus, but nvidia-smi does not list it",
    ]);
    expect(faultsOf([0, 3], { seen, calledLost: [busId(3)], missing: [busId(3)] })).toEqual([]);
  });

  it("are lost where nvidia-smi says so, though they never answered", () => {
    expect(faultsOf([0], { calledLost: [busId(5)] })).toEqual([
      "gpu:0000:05:00.0: GPU 0000:05:00.0 is lost: nvidia-smi cannot reach it",
    ]);
  });

  it("are named by the PCI bus where a number of GPUs is expected", () => {
    const hardware = { pciGpus: onBus(4), driverLoaded: true };
    expect(faultsOf([0, 1], { hardware, expectedGpus: 4 })).toHaveLength(2);
    expect(faultsOf([], { hardware, expectedGpus: 4 })).toEqual(
      [0, 1, 2, 3].map(
        (index) =>
          `gpu:${busId(index)}: GPU ${busId(index)} is on the PCI bus, but nvidia-smi does not list it`,
      ),
    );
    expect(faultsOf([0, 1], { hardware, expectedGpus: null })).toEqual([]);
    expect(faultsOf([0, 1], { hardware, expectedGpus: 2 })).toEqual([]);
  });

  it("are one fault of the node where nothing names them", () => {
    const some = "node: 2 of 4 expected GPUs detected";
    expect(faultsOf([0, 1], { expectedGpus: 4 })).toEqual([some]);
    // A container that was given 2 of 8 GPUs sees them all on the bus.
    expect(
      faultsOf([0, 1], { hardware: { pciGpus: onBus(8), driverLoaded: true }, expectedGpus: 4 }),
    ).toEqual([some]);
    // GPUs of virtual machines are not missing.
    expect(
      faultsOf([0, 1], { hardware: { pciGpus: onBus(4, "vfio-pci"), driverLoaded: true }, expectedGpus: 4 }),
    ).toEqual([some]);
    expect(faultsOf([0, 1], { seen, expectedGpus: 4 })).toEqual([
      "gpu:0000:03:00.0: GPU 3 (0000:03:00.0) is lost: nvidia-smi no longer lists it",
      some,
    ]);
  });
});
