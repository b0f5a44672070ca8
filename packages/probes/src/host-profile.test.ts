import { createHostParts, type HostParts } from "@ringrift/probe-kit";
import type { Part, PartsMemory } from "@ringrift/probe-kit/internal";
import type { SmiReport } from "@ringrift/probes-gpu/internal";
import { hostProfileSchema } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { type HostIdentity, hostProfile, profileParts } from "./host-profile.ts";

const identity: HostIdentity = {
  hardware: "Dell Inc. PowerEdge XE9680",
  board: "0KK0RG",
  cpuModel: "Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz",
  kernel: "6.8.0-45-generic",
  biosDate: "05/31/2024",
  cards: [
    { type: "MT4129", firmware: "28.41.1000" },
    { type: "MT4129", firmware: "28.39.2048" },
  ],
};
const report = {
  driverVersion: "570.86.10",
  gpus: [{ vbios: "96.00.CF.00.01" }, { vbios: "N/A" }],
} as unknown as SmiReport;

const partsOf = (model: string, ...sizes: readonly (number | null)[]): Part[] =>
  sizes.map((size, index) => ({ id: `${model}${index}`, place: `${model}${index}`, name: "", model, size }));

function seen(parts: HostParts = createHostParts()): HostParts {
  parts.update("gpu", partsOf("H100", 1, 1));
  parts.update("cpu", partsOf("", 80));
  parts.update("memory", partsOf("", 2015.2 * 2 ** 30));
  parts.update("infiniband", partsOf("", 400, 200, 400, 0));
  parts.update("ethernet", partsOf("", 1000, 25_000));
  for (const kind of ["drive", "card", "rdma-card"] as const) parts.update(kind, []);
  return parts;
}

describe("the profile of a host", () => {
  it("has its hardware in words, and the oldest of each firmware", () => {
    expect(hostProfileSchema.parse(hostProfile(identity, seen(), report))).toEqual({
      model: "Dell Inc. PowerEdge XE9680, H100",
      hardware: {
        gpus: "2 GPUs",
        memory: "2015 GiB of memory",
        cpus: "80 CPUs",
        cpu: "the processor Intel Xeon Gold 6248",
        rdma: "4 RDMA ports",
        rdmaRate: "RDMA at 400 Gb/s",
        drives: "no NVMe drive",
        ethernet: "Ethernet at 25 Gb/s",
      },
      versions: {
        "GPU driver": "570.86.10",
        kernel: "6.8.0-45-generic",
        VBIOS: "96.00.CF.00.01",
        BIOS: "2024-05-31",
        "MT4129 firmware": "28.39.2048",
      },
      accepted: {},
    });
  });

  it("is unknown until its GPUs are, and leaves out what no check has seen or could read", () => {
    const parts = createHostParts();
    expect(hostProfile(identity, parts, null)).toBeNull();
    parts.update("gpu", []);
    parts.update("drive", partsOf("", 1, null));
    const hardware = Object.entries(hostProfile(identity, parts, null)?.hardware ?? {});
    expect(hardware.filter(([, text]) => text !== "").map(([name]) => name)).toEqual(["gpus", "cpu"]);
  });

  it("leaves out parts of which one has a fault of its own", () => {
    const parts = seen();
    parts.update("gpu", partsOf("H100", 1));
    parts.update("cpu", partsOf("", 79));
    parts.update("card", partsOf("nvme", 0));
    expect(hostProfile(identity, parts, report)?.hardware).toMatchObject({ gpus: "", cpus: "", drives: "" });
  });

  it("counts the RDMA cards on the bus, whoever has their ports", () => {
    const parts = createHostParts();
    for (const kind of ["gpu", "infiniband"] as const) parts.update(kind, []);
    parts.update("rdma-card", partsOf("15b3:1021", 1, 1));
    expect(hostProfile(identity, parts, null)?.hardware).toMatchObject({
      rdma: "2 RDMA cards",
      rdmaRate: "",
    });
  });

  it("of a virtual machine has its size in its model, and nothing that the provider chooses", () => {
    const profile = hostProfile({ ...identity, hardware: "Google Google Compute Engine" }, seen(), report);
    expect(profile?.model).toBe("Google Google Compute Engine, 80 CPUs, H100");
    const names = Object.keys({ ...profile?.hardware, ...profile?.versions });
    expect(names).toEqual(["gpus", "memory", "cpus", "rdma", "rdmaRate", "drives", "GPU driver", "kernel"]);
  });

  it("has the board in its model where the maker gave none", () => {
    const profile = hostProfile({ ...identity, hardware: "Supermicro Super Server" }, seen(), report);
    expect(profile?.model).toBe("Supermicro Super Server, 0KK0RG, H100");
  });

  it("is accepted with one order, also where that order accepts a lost part, and stays so over a restart", async () => {
    let saved: PartsMemory | null = null;
    const file = {
      load: () => saved,
      save: (memory: PartsMemory) => {
        saved = memory;
      },
      flushed: async () => {},
    };
    const parts = seen(createHostParts(file));
    parts.setProfile(() => profileParts(hostProfile(identity, parts, report)));
    parts.update("gpu", partsOf("H100", 1));
    await parts.accept();
    const { accepted } = hostProfile(identity, createHostParts(file), null) ?? {};
    expect(accepted).toMatchObject({ gpus: "1 GPU", "GPU driver": "570.86.10" });
  });
});
