import type { ProgramRun } from "@ringrift/probe-kit/internal";
import { bySource, conclusionOf, readCapture, toFinding } from "@ringrift/probe-kit/test-kit";
import { remedyOf } from "@ringrift/protocol/internal";
import { checkReportSchema } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { busKey } from "./bus-id.ts";
import { type GpuObservation, judgeHostGpus } from "./host-gpus.ts";
import { isNvidiaGpu } from "./pci-devices.ts";
import { parseSmi } from "./smi-parse.ts";

const single = readCapture("xml/v13-consumer.xml");

/** Output of a host with `count` GPUs at bus 00:00.0, 01:00.0, … */
function hostXml(count: number): string {
  const start = single.indexOf("<gpu id");
  const end = single.indexOf("</gpu>") + "</gpu>".length;
  const gpus = Array.from({ length: count }, (_, index) =>
    single
      .slice(start, end)
      .replace("0C:00.0", `0${index}:00.0`)
      .replace(/GPU-[0-9a-f]/, `GPU-${index}`),
  );
  return (single.slice(0, start) + gpus.join("\n") + single.slice(end)).replace(
    /<attached_gpus>\d+</,
    `<attached_gpus>${count}<`,
  );
}

const pci = (count: number) =>
  Array.from({ length: count }, (_, index) => ({
    busId: `0000:0${index}:00.0`,
    slotWidth: 16,
    driver: "nvidia",
  }));

function observe(changes: Partial<GpuObservation> & { readonly stdout?: string; readonly code?: number }) {
  const { stdout = "", code = 0, ...rest } = changes;
  const run: ProgramRun = rest.run ?? { kind: "exited", code, stdout, stderr: "" };
  const judged = judgeHostGpus({
    run,
    report: stdout.includes("</nvidia_smi_log>") ? parseSmi(stdout) : null,
    fault: null,
    hardware: { pciGpus: [], driverLoaded: false },
    missing: [],
    expectedGpus: null,
    seen: new Map(),
    ...rest,
  });
  const seen = new Map(judged.gpus?.map((gpu) => [gpu.busId, gpu]));
  return { ...judged, seen, judgement: conclusionOf(judged.judgement) };
}

describe("a host with GPUs", () => {
  it("reports every GPU, with labels, in the form that servers accept", () => {
    const { judgement, gpus, utilizationRatio } = observe({ stdout: hostXml(8), expectedGpus: 8 });
    expect(judgement).toMatchObject({
      state: "healthy",
      reason: "8 GPUs found; nvidia-smi reports no faults",
    });
    expect(gpus?.map(({ index, state }) => [index, state])).toEqual(
      Array.from({ length: 8 }, (_, index) => [index, "healthy"]),
    );
    expect(utilizationRatio).toBeCloseTo(bySource({ synthetic: 0.82, thirdParty: 0.65 }));
    expect(gpus?.[0]).toMatchObject({
      memoryUsedBytes: bySource({ synthetic: 18_000, thirdParty: 9184 }) * 1024 ** 2,
      memoryTotalBytes: bySource({ synthetic: 24_576, thirdParty: 10_240 }) * 1024 ** 2,
      temperatureCelsius: bySource({ synthetic: 64, thirdParty: 27 }),
      powerWatts: bySource({ synthetic: 290.5, thirdParty: 139.62 }),
    });
    const { report } = toFinding("gpu", "nvidia-smi -q -x", judgement, 1000, 999);
    expect(checkReportSchema.safeParse(report).success).toBe(true);
    const temperatures = report.readings.filter(({ name }) => name === "gpu_temperature_celsius");
    expect(temperatures.map(({ labels }) => labels.gpu)).toEqual(["0", "1", "2", "3", "4", "5", "6", "7"]);
  });

  it("is as bad as its worst GPU, and names it", () => {
    const stdout = hostXml(3).replace(/(02:00\.0[\s\S]*<gpu_temp>)\d+/, "$1" + "97");
    const { judgement, gpus } = observe({ stdout });
    expect(gpus?.map(({ state }) => state)).toEqual(["healthy", "healthy", "unhealthy"]);
    expect(judgement.reason).toContain("GPU 2 ");
  });

  it("with one GPU says so", () => {
    expect(observe({ stdout: hostXml(1) }).judgement.reason).toBe(
      "1 GPU found; nvidia-smi reports no faults",
    );
  });

  it("is unhealthy with fewer GPUs than expected, and names the slot from the PCI bus", () => {
    const { judgement } = observe({
      stdout: hostXml(3),
      expectedGpus: 4,
      hardware: { pciGpus: pci(4), driverLoaded: true },
    });
    expect(judgement).toMatchObject({
      state: "unhealthy",
      reason: "GPU 0000:03:00.0 is on the PCI bus, but nvidia-smi does not list it",
    });
  });

  it("keeps a GPU that vanished in the list, unhealthy and with its bus id", () => {
    const before = observe({ stdout: hostXml(4) });
    const after = observe({ stdout: hostXml(3), seen: before.seen });
    expect(after.judgement.state).toBe("unhealthy");
    expect(after.gpus?.[0]).toMatchObject({
      index: null,
      reason: "GPU 3 (0000:03:00.0) is lost: nvidia-smi no longer lists it",
      busId: "0000:03:00.0",
      state: "unhealthy",
      utilizationRatio: null,
    });
    expect(observe({ stdout: hostXml(4), seen: after.seen }).judgement.state).toBe("healthy");
  });

  it("is unhealthy when a GPU of the PCI bus is missing, and lists it, though no number is expected", () => {
    const hardware = { pciGpus: pci(8), driverLoaded: true };
    const { judgement, gpus } = observe({ stdout: hostXml(7), hardware, missing: ["0000:07:00.0"] });
    expect(judgement.state).toBe("unhealthy");
    expect(judgement.reason).toBe("GPU 0000:07:00.0 is on the PCI bus, but nvidia-smi does not list it");
    expect(judgement.faults).toMatchObject([{ kind: "gpu_lost", subject: "gpu:0000:07:00.0" }]);
    expect(gpus).toHaveLength(8);
    expect(gpus?.filter(({ state }) => state === "unhealthy")).toMatchObject([{ busId: "0000:07:00.0" }]);
  });

  it("is unhealthy when nvidia-smi finds none of the GPUs on the PCI bus", () => {
    const run: ProgramRun = { kind: "exited", code: 6, stdout: "No devices were found\n", stderr: "" };
    const { judgement, gpus } = observe({ run, missing: ["0000:07:00.0"] });
    expect([judgement.state, judgement.reason]).toEqual([
      "unhealthy",
      "GPU 0000:07:00.0 is on the PCI bus, but nvidia-smi does not list it",
    ]);
    expect(gpus).toHaveLength(1);
  });

  it("lists a missing GPU once, also one that answered before", () => {
    const { seen } = observe({ stdout: hostXml(4) });
    const { gpus, judgement } = observe({ stdout: hostXml(3), seen, missing: ["0000:03:00.0"] });
    expect(gpus).toHaveLength(4);
    expect(judgement.reason).toContain("GPU 3 (0000:03:00.0) is lost");
  });

  it("does not call a GPU lost that was handed to a virtual machine", () => {
    const { seen } = observe({ stdout: hostXml(4) });
    const pciGpus = pci(4).map((gpu, index) => (index === 3 ? { ...gpu, driver: "vfio-pci" } : gpu));
    const { judgement, gpus } = observe({
      stdout: hostXml(3),
      seen,
      hardware: { pciGpus, driverLoaded: true },
    });
    expect(judgement).toMatchObject({
      state: "healthy",
      reason: "3 GPUs found; nvidia-smi reports no faults",
    });
    expect(gpus).toHaveLength(3);
  });

  it("does not call GPUs lost that only the PCI bus shows, as a container with some of them sees", () => {
    const hardware = { pciGpus: pci(8), driverLoaded: true };
    const { judgement } = observe({ stdout: hostXml(2), hardware });
    expect(judgement.state).toBe("healthy");
    expect(judgement.details?.notListed).toHaveLength(6);
  });

  it("is unknown when the driver counts more GPUs than it describes", () => {
    const stdout = hostXml(3).replace("<attached_gpus>3<", "<attached_gpus>4<");
    expect(observe({ stdout }).judgement.state).toBe("unknown");
  });

  it("keeps the good rows when nvidia-smi fails over one GPU", () => {
    const message = "Unable to determine the device handle for GPU0000:07:00.0: GPU is lost.";
    const { judgement, gpus } = observe({ stdout: `${hostXml(2)}\n${message}`, code: 15 });
    expect(judgement.state).toBe("unhealthy");
    expect(gpus?.map(({ state }) => state)).toEqual(["unhealthy", "healthy", "healthy"]);
    expect(gpus?.[0]?.busId).toBe("0000:07:00.0");
  });
});

describe("a host whose nvidia-smi gives nothing", () => {
  const missing: ProgramRun = { kind: "missing" };
  const present = { pciGpus: pci(1), driverLoaded: true };

  it("does not apply without hardware when none is expected", () => {
    for (const expectedGpus of [null, 0]) {
      const { judgement, gpus } = observe({ run: missing, expectedGpus });
      expect([judgement.state, gpus]).toEqual(["not_applicable", []]);
    }
    expect(observe({ code: 9, stdout: "couldn't communicate" }).judgement.state).toBe("not_applicable");
    expect(observe({ stdout: hostXml(0) }).judgement.state).toBe("not_applicable");
  });

  it("is unhealthy when GPUs are expected and confirmed absent", () => {
    expect(observe({ run: missing, expectedGpus: 8 }).judgement).toMatchObject({
      state: "unhealthy",
      reason: "0 of 8 GPUs were found: nvidia-smi is not installed",
    });
    expect(observe({ code: 6, stdout: "No devices were found", expectedGpus: 8 }).judgement.state).toBe(
      "unhealthy",
    );
  });

  it("is unknown when it does not end, also without hardware", () => {
    expect(observe({ run: { kind: "timed_out", afterSeconds: 20 } }).judgement.state).toBe("unknown");
  });

  it("is unknown when hardware or an expectation says that there should be GPUs", () => {
    expect(observe({ run: missing, hardware: present }).judgement.state).toBe("unknown");
    expect(observe({ run: missing, hardware: { pciGpus: [], driverLoaded: true } }).judgement.state).toBe(
      "unknown",
    );
    const blind = { pciGpus: null, driverLoaded: false };
    expect(observe({ run: missing, hardware: blind, expectedGpus: 8 }).judgement).toMatchObject({
      state: "unknown",
      reason: expect.stringMatching(/^8 GPUs are expected, but /),
    });
  });

  it.each<[string, ProgramRun, RegExp]>([
    ["hangs in the driver", { kind: "hung", forSeconds: 40 }, /has been hung for 40 s/],
    ["is killed for taking too long", { kind: "timed_out", afterSeconds: 20 }, /timed out after 20 s/],
    ["floods", { kind: "too_long", limitBytes: 5 }, /exceeded 5 bytes/],
    ["may not be run", { kind: "failed", reason: "EACCES" }, /failed to run: EACCES/],
    [
      "finds no driver",
      { kind: "exited", code: 9, stdout: "", stderr: "" },
      /driver is not loaded \(nvidia-smi exited with code 9\)/,
    ],
    ["cannot reach a GPU", { kind: "exited", code: 15, stdout: "", stderr: "" }, /fell off the bus/],
    ["ends oddly", { kind: "exited", code: 77, stdout: "", stderr: "what?" }, /exited with code 77: what\?/],
    [
      "does not fit the driver",
      {
        kind: "exited",
        code: 18,
        stdout: "Failed to initialize NVML: Driver/library version mismatch",
        stderr: "",
      },
      /versions differ/,
    ],
  ])("is unknown with the reason when it %s", (_, run, reason) => {
    const { judgement, gpus, utilizationRatio } = observe({ run, hardware: present });
    expect(judgement.state).toBe("unknown");
    expect(judgement.reason).toMatch(reason);
    expect(judgement.faults[0]?.action).toBeTruthy();
    expect([gpus, utilizationRatio]).toEqual([null, null]);
  });

  it("is unhealthy when it names the GPU it lost; of the others on the bus nothing is known", () => {
    const stdout = "Unable to determine the device handle for GPU 0000:01:00.0: Unknown Error";
    const answeredBefore = { seen: observe({ stdout: hostXml(2) }).seen };
    const neverAnswered = { missing: ["0000:00:00.0"] };
    for (const known of [answeredBefore, neverAnswered]) {
      const { judgement, gpus } = observe({ code: 15, stdout, hardware: present, ...known });
      expect(judgement.state).toBe("unhealthy");
      expect(judgement.faults).toMatchObject([{ kind: "gpu_lost", subject: "gpu:0000:01:00.0" }]);
      expect(judgement.faults[0]?.evidence).toContain("Unknown Error");
      expect(gpus?.map(({ busId, state }) => [busId, state])).toEqual([
        ["0000:01:00.0", "unhealthy"],
        ["0000:00:00.0", "unknown"],
      ]);
    }
  });

  describe("where another driver has the GPUs", () => {
    const held = (driver: string, driverLoaded = false) => ({
      hardware: { pciGpus: pci(4).map((gpu) => ({ ...gpu, driver })), driverLoaded },
    });
    const failed: ProgramRun = { kind: "exited", code: 9, stdout: "", stderr: "" };
    const none: ProgramRun = { kind: "exited", code: 6, stdout: "No devices were found", stderr: "" };

    it("does not apply on a host of virtual machines, and on a desktop without NVIDIA's tools", () => {
      for (const changes of [
        { run: missing, ...held("vfio-pci") },
        { run: failed, ...held("vfio-pci") },
        { run: none, ...held("vfio-pci", true) },
        { run: missing, ...held("nouveau") },
      ])
        expect(observe(changes)).toMatchObject({
          judgement: { state: "not_applicable", faults: [] },
          gpus: [],
        });
    });

    it("names that driver where NVIDIA's should have them", () => {
      const { judgement } = observe({ run: failed, ...held("nouveau") });
      expect([judgement.state, judgement.reason]).toEqual([
        "unknown",
        "the GPUs are bound to the nouveau driver",
      ]);
      expect(judgement.faults[0]?.action).toContain("Blacklist nouveau");
      expect(observe({ run: missing, expectedGpus: 4, ...held("nouveau") }).judgement).toMatchObject({
        state: "unhealthy",
        reason: "0 of 4 GPUs were found: the GPUs are bound to the nouveau driver",
      });
      const { seen } = observe({ stdout: hostXml(4) });
      const lost = observe({ run: failed, seen, ...held("nouveau") }).judgement;
      expect([lost.state, lost.reason]).toEqual(["unknown", "the GPUs are bound to the nouveau driver"]);
    });
  });

  it("does not forget the GPUs it has seen", () => {
    const seen = observe({ stdout: hostXml(1) }).seen;
    expect(observe({ run: missing, seen }).judgement.state).toBe("unknown");
    expect(observe({ code: 6, stdout: "No devices were found", seen }).judgement.state).toBe("unhealthy");
  });
});

describe("the PCI bus", () => {
  it("counts NVIDIA display controllers, not their sound devices", () => {
    expect(isNvidiaGpu("0x10de\n", "0x030200\n")).toBe(true);
    expect(isNvidiaGpu("0x10de\n", "0x040300\n")).toBe(false);
    expect(isNvidiaGpu("0x1002\n", "0x030000\n")).toBe(false);
    expect(isNvidiaGpu(null, null)).toBe(false);
  });

  it("has one key for both spellings of a bus id", () => {
    expect(busKey("00000000:9B:00.0")).toBe(busKey("0000:9b:00.0"));
  });
});

describe("GPU fault fields", () => {
  const requesting = (action: string) =>
    observe({
      stdout: hostXml(1)
        .replace("</gpu>", "")
        .replace(/<gpu_recovery_action>.*/, "")
        .replace(
          "</nvidia_smi_log>",
          `<gpu_recovery_action>${action}</gpu_recovery_action></gpu></nvidia_smi_log>`,
        ),
    }).judgement.faults;

  it("include the index of a lost GPU", () => {
    const { seen } = observe({ stdout: hostXml(2) });
    const { faults } = observe({ stdout: hostXml(1), seen }).judgement;
    expect(faults).toMatchObject([{ kind: "gpu_lost", gpuIndex: 1 }]);
  });

  it.each([
    ["Reboot", "reboot"],
    ["Reset", "reset_gpu"],
    ["Bus Reset", "reset_gpu"],
  ])("map the recovery action %s to a %s step", (action, type) => {
    const faults = requesting(action);
    expect(faults).toMatchObject([{ kind: "gpu_needs_reset", gpuIndex: 0 }]);
    expect(faults.flatMap(remedyOf)).toMatchObject([{ type: "drain" }, { type }]);
  });
});
