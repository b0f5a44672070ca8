import { fileURLToPath } from "node:url";
import { createHostParts, runProbe } from "@ringrift/probe-kit";
import { hostFolder } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { createProbes } from "./registry.ts";

const replayer = fileURLToPath(new URL("../fixtures/nvidia-smi-replayer.mjs", import.meta.url));
const capture = fileURLToPath(new URL("../fixtures/xml/h100-sxm5-v13.xml", import.meta.url));
const nowSeconds = () => 1000;
/** Starting a program may take seconds on a busy machine. */
/** A host with eight GPUs and eight InfiniBand ports of 400 Gb/s. */
function host() {
  const folder = hostFolder();
  const { write, remove, link, procRoot, sysRoot } = folder;
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("NVIDIA_SMI_REPLAY_FILE", capture);
  vi.stubEnv("NVIDIA_SMI_REPLAY_GPUS", "8");
  const gpus = (changes: readonly unknown[] = [], count = 8) => {
    vi.stubEnv("NVIDIA_SMI_REPLAY_GPUS", String(count));
    vi.stubEnv("NVIDIA_SMI_REPLAY_CHANGES", JSON.stringify(changes));
  };
  const onBus = (index: number) => {
    const device = `sys/bus/pci/devices/0000:0${index}:00.0`;
    write({ [`${device}/vendor`]: "0x10de", [`${device}/class`]: "0x030200" });
    link(`${device}/driver`, "../../../drivers/nvidia");
    write({ [`proc/driver/nvidia/gpus/0000:0${index}:00.0/information`]: `Device Minor: ${index}` });
  };
  const port = (index: number, state = "4: ACTIVE", rate = "400 Gb/sec (4X NDR)") => {
    const device = `sys/class/infiniband/mlx5_${index}`;
    write({
      [`${device}/hca_type`]: "MT4129",
      [`${device}/ports/1/state`]: state,
      [`${device}/ports/1/phys_state`]: state === "4: ACTIVE" ? "5: LinkUp" : "2: Polling",
      [`${device}/ports/1/rate`]: rate,
    });
  };
  for (let index = 0; index < 8; index += 1) {
    onBus(index);
    port(index);
  }
  const start = () => {
    const parts = createHostParts(folder.partsFile());
    const probes = createProbes({
      nvidiaSmi: replayer,
      expectedGpus: null,
      procRoot,
      sysRoot,
      parts,
      nowSeconds,
    });
    const faultsOf = async (name: string) => {
      const probe = probes.find((found) => found.name === name);
      if (probe === undefined) throw new Error(`there is no check ${name}`);
      const { faults, report } = await runProbe(probe, nowSeconds);
      return faults.length === 0 ? report.state : faults.map(({ summary }) => summary);
    };
    const outdated = (): readonly string[] =>
      probes.filter(({ isOutdated }) => isOutdated?.() === true).map(({ name }) => name);
    return { parts, faultsOf, outdated };
  };
  return { gpus, port, remove, start };
}

const nextPort = "sys/class/infiniband/mlx5_";

describe("GPUs of a host", () => {
  it("are compared with the PCI bus at the very first start", async () => {
    const { gpus, start } = host();
    gpus([], 7);
    expect(await start().faultsOf("gpu")).toEqual([
      "GPU 0000:07:00.0 is on the PCI bus, but nvidia-smi does not list it",
    ]);
  });

  it("are missed after a restart, also when the PCI bus has lost them, until they are back or replaced", async () => {
    const { gpus, remove, start } = host();
    expect(await start().faultsOf("gpu")).toBe("healthy");
    gpus([], 7);
    remove("sys/bus/pci/devices/0000:07:00.0");
    for (let restart = 0; restart < 2; restart += 1)
      expect(await start().faultsOf("gpu")).toEqual([
        "GPU 7 (0000:07:00.0) is lost: nvidia-smi no longer lists it",
      ]);
    gpus([[7, "uuid", "GPU-99999999-0000-4000-8000-000000000001"]]);
    expect(await start().faultsOf("gpu")).toBe("healthy");
    gpus([], 7);
    expect(await start().faultsOf("gpu")).toHaveLength(1);
  });

  it("are not missed by a container that was given fewer of them than before", async () => {
    const { gpus, remove, start } = host();
    await start().faultsOf("gpu");
    gpus([], 7);
    remove("proc/driver/nvidia/gpus/0000:07:00.0");
    expect(await start().faultsOf("gpu")).toBe("healthy");
  });
});

describe("InfiniBand ports of a host", () => {
  it("are compared with each other at the very first start", async () => {
    const { port, start } = host();
    port(3, "1: DOWN", "10 Gb/sec (4X SDR)");
    port(5, "4: ACTIVE", "100 Gb/sec (4X EDR)");
    const faults = [
      "InfiniBand port mlx5_3 is down (DOWN, Polling); its peers are up",
      "InfiniBand port mlx5_5 is running at 100 Gb/s, peers at 400 Gb/s",
    ];
    const agent = start();
    expect([await agent.faultsOf("infiniband"), await agent.faultsOf("infiniband")]).toEqual([
      faults,
      faults,
    ]);
    expect(await start().faultsOf("infiniband")).toEqual(faults);
  });

  it("are not missed where none was ever connected", async () => {
    const { port, start } = host();
    for (let index = 0; index < 8; index += 1) port(index, "1: DOWN", "10 Gb/sec (4X SDR)");
    expect(await start().faultsOf("infiniband")).toBe("healthy");
  });

  it("are missed after a restart", async () => {
    const { port, remove, start } = host();
    await start().faultsOf("infiniband");
    remove(`${nextPort}7`);
    port(0, "1: DOWN");
    expect(await start().faultsOf("infiniband")).toEqual([
      "InfiniBand port mlx5_0 is down (DOWN, Polling)",
      "InfiniBand port mlx5_7 is missing: the driver no longer lists it",
    ]);
  });
});

describe("an operator who accepts the parts", () => {
  it("lets all checks that compare them run at once, which ends their faults, and for later starts", async () => {
    const { gpus, port, start } = host();
    await start().faultsOf("gpu");
    gpus([], 7);
    port(3, "1: DOWN");
    const agent = start();
    expect(await agent.faultsOf("gpu")).toHaveLength(1);
    expect(await agent.faultsOf("infiniband")).toHaveLength(1);
    expect(agent.outdated()).not.toContain("gpu");
    await agent.parts.accept();
    expect(agent.outdated()).toEqual(expect.arrayContaining(["gpu", "infiniband"]));
    expect([await agent.faultsOf("gpu"), await agent.faultsOf("infiniband")]).toEqual(["healthy", "healthy"]);
    expect(agent.outdated()).not.toContain("gpu");
    const later = start();
    expect([await later.faultsOf("gpu"), await later.faultsOf("infiniband")]).toEqual(["healthy", "healthy"]);
  });
});
