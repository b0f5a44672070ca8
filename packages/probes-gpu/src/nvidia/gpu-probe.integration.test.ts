import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { createHostParts, runProbe, watchedProbe } from "@ringrift/probe-kit";
import { createProgramRunner } from "@ringrift/probe-kit/internal";
import { capturePath, startCheck } from "@ringrift/probe-kit/test-kit";
import { createFault } from "@ringrift/protocol";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { gpuCheck } from "./gpu-probe.ts";
import { createGpuRoster } from "./gpu-roster.ts";
import { createLatestGpuReport } from "./latest-gpu-report.ts";

const replayer = fileURLToPath(new URL("../../../probes/fixtures/nvidia-smi-replayer.mjs", import.meta.url));
const capture = (name: string) => capturePath(`xml/${name}`);
let clock = 1000;
const nowSeconds = () => clock;
const never = () => new AbortController().signal;

function replay(mode: string, file = "v11-retired-pages.xml"): void {
  vi.stubEnv("NVIDIA_SMI_REPLAY_MODE", mode);
  vi.stubEnv("NVIDIA_SMI_REPLAY_FILE", capture(file));
  onTestFinished(() => void vi.unstubAllEnvs());
}

/** A host with one NVIDIA GPU in a slot of 8 lanes, and its sound device. */
function gpuHost(): { procRoot: string; sysRoot: string } {
  const root = mkdtempSync(join(tmpdir(), "gpu-host-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const port = join(root, "sys/devices/pci0000:00/0000:00:01.0");
  const bus = join(root, "sys/bus/pci/devices");
  mkdirSync(join(root, "proc/driver/nvidia"), { recursive: true });
  mkdirSync(bus, { recursive: true });
  for (const [name, deviceClass] of [
    ["0000:00:1e.0", "0x030200"],
    ["0000:00:1e.1", "0x040300"],
  ] as const) {
    mkdirSync(join(port, name), { recursive: true });
    writeFileSync(join(port, name, "vendor"), "0x10de\n");
    writeFileSync(join(port, name, "class"), `${deviceClass}\n`);
    symlinkSync(join("../../../devices/pci0000:00/0000:00:01.0", name), join(bus, name));
  }
  writeFileSync(join(port, "max_link_width"), "8\n");
  return { procRoot: join(root, "proc"), sysRoot: join(root, "sys") };
}

function addGpu(sysRoot: string, busId: string): void {
  const folder = join(sysRoot, "bus/pci/devices", busId);
  mkdirSync(folder);
  writeFileSync(join(folder, "vendor"), "0x10de\n");
  writeFileSync(join(folder, "class"), "0x030200\n");
}

/**
 * A program may take seconds to start on a busy machine, so only the test of hanging waits briefly.
 */
const patientMs = 20_000;
vi.setConfig({ testTimeout: 2 * patientMs });

function probe(
  nvidiaSmi: string,
  expectedGpus: number | null = null,
  smiTimeoutMs = patientMs,
  places = gpuHost(),
  parts = createHostParts(),
  latest = createLatestGpuReport(),
) {
  const roster = createGpuRoster();
  return startCheck(gpuCheck, {
    nvidiaSmi,
    expectedGpus,
    ...places,
    parts,
    roster,
    latest,
    nowSeconds,
    smiTimeoutMs,
    isContainer: false,
  });
}

describe("the GPU probe with a real program", () => {
  it("tells the check of the kernel log that the host's own libraries do not fit the driver", async () => {
    const [places, roster] = [gpuHost(), createGpuRoster()];
    const smi = join(places.procRoot, "../smi");
    const said = "Failed to initialize NVML: Driver/library version mismatch";
    writeFileSync(smi, `#!/bin/sh\necho '${said}'; exit 18\n`, { mode: 0o755 });
    const options = {
      nvidiaSmi: smi,
      expectedGpus: 1,
      ...places,
      roster,
      nowSeconds,
      smiTimeoutMs: patientMs,
    };
    // The libraries of a container say nothing of its host.
    for (const isContainer of [false, true]) {
      const [parts, latest] = [createHostParts(), createLatestGpuReport()];
      await runProbe(startCheck(gpuCheck, { ...options, parts, latest, isContainer }), nowSeconds);
      expect(roster.hasWrongLibraries).toBe(!isContainer);
    }
  });

  it("reads the GPU, its slot and its readings", async () => {
    replay("ok");
    const { report, gpus, resources } = await runProbe(probe(replayer, 1), nowSeconds);
    expect(report).toMatchObject({ check: "gpu", state: "healthy", details: { notListed: [] } });
    expect(gpus).toMatchObject([{ index: 0, busId: "0000:00:1e.0", state: "healthy" }]);
    expect(resources?.gpuUtilizationRatio).not.toBeUndefined();
    const notes = (report.details.gpus as { notes: string[] }[])[0]?.notes;
    expect(notes).toEqual(["persistence mode is off"]);
  });

  it("tells the check of GPU memory whose driver it is: under WSL it is that of Windows", async () => {
    replay("ok");
    const root = mkdtempSync(join(tmpdir(), "wsl-"));
    onTestFinished(() => rmSync(root, { recursive: true }));
    const isForeign = [];
    for (const places of [gpuHost(), { procRoot: root, sysRoot: root }]) {
      const latest = createLatestGpuReport();
      await runProbe(probe(replayer, null, patientMs, places, createHostParts(), latest), nowSeconds);
      isForeign.push((await latest.read(never())).isForeignDriver);
    }
    expect(isForeign).toEqual([false, true]);
  });

  it("reports every GPU of a host, never only the first", async () => {
    replay("ok", "v13-mig.xml");
    vi.stubEnv("NVIDIA_SMI_REPLAY_GPUS", "8");
    const { report, gpus } = await runProbe(probe(replayer, 8), nowSeconds);
    expect(report.state).toBe("healthy");
    expect(new Set(gpus?.map(({ uuid }) => uuid)).size).toBe(8);
  });

  it("takes a power brake that flips between runs for no fault, of the host or of the GPU", async () => {
    replay("ok", "h100-sxm5-v13.xml");
    const watched = watchedProbe(probe(replayer, 1), { nowSeconds });
    const states: unknown[] = [];
    for (const brake of ["Not Active", "Active", "Not Active", "Active", "Active", "Active"]) {
      const place = "clocks_event_reasons/clocks_event_reason_hw_power_brake_slowdown";
      vi.stubEnv("NVIDIA_SMI_REPLAY_CHANGES", JSON.stringify([[0, place, brake]]));
      const { report, gpus } = await watched.run();
      states.push([report.state, gpus?.[0]?.state]);
    }
    const healthy = ["healthy", "healthy"];
    expect(states).toEqual([healthy, healthy, healthy, healthy, healthy, ["degraded", "degraded"]]);
  });

  it("names the serial number of a GPU that is lost, for whoever replaces it", async () => {
    replay("ok", "h100-sxm5-v13.xml");
    const parts = createHostParts();
    vi.stubEnv("NVIDIA_SMI_REPLAY_GPUS", "2");
    const places = { procRoot: "/nowhere", sysRoot: "/nowhere" };
    await runProbe(probe(replayer, null, patientMs, places, parts), nowSeconds);
    vi.stubEnv("NVIDIA_SMI_REPLAY_GPUS", "1");
    const { faults, gpus } = await runProbe(probe(replayer, null, patientMs, places, parts), nowSeconds);
    expect(gpus).toMatchObject([
      { formerIndex: 1, serial: "1650000000000" },
      { index: 0, serial: "1650000000000" },
    ]);
    expect(faults.map(({ evidence }) => evidence)).toEqual([
      "serial number 1650000000000, GPU-01000000-0000-4000-8000-000000000001",
    ]);
  });

  it("names a GPU that is on the PCI bus and that nvidia-smi does not list", async () => {
    replay("ok");
    const places = gpuHost();
    addGpu(places.sysRoot, "0000:3b:00.0");
    const { report, gpus } = await runProbe(probe(replayer, null, patientMs, places), nowSeconds);
    expect(report).toMatchObject({ state: "unhealthy", details: { notListed: ["0000:3b:00.0"] } });
    expect(report.reason).toContain("GPU 0000:3b:00.0 is on the PCI bus");
    expect(gpus?.map(({ busId, state }) => [busId, state])).toEqual([
      ["0000:3b:00.0", "unhealthy"],
      ["0000:00:1e.0", "healthy"],
    ]);
  });

  it.each([true, false])(
    "lists all GPUs when nvidia-smi stops at one that is lost, whether that is still on the PCI bus: %s",
    async (isOnBus) => {
      const { procRoot, sysRoot } = gpuHost();
      if (isOnBus) addGpu(sysRoot, "0000:3b:00.0");
      mkdirSync(join(procRoot, "driver/nvidia/gpus/0000:00:1e.0"), { recursive: true });
      const smi = join(procRoot, "nvidia-smi");
      const error = "Unable to determine the device handle for GPU0000:3B:00.0: Unknown Error";
      writeFileSync(smi, `#!/bin/sh\necho '${error}'\nexit 15\n`, { mode: 0o755 });
      const { gpus } = await runProbe(probe(smi, null, patientMs, { procRoot, sysRoot }), nowSeconds);
      expect(gpus?.map(({ busId, state }) => [busId, state])).toEqual([
        ["0000:3b:00.0", "unhealthy"],
        ["0000:00:1e.0", "unknown"],
      ]);
    },
  );

  it("reports NVLinks whose errors go on, also where nvidia-smi ends with a remark on the infoROM", async () => {
    const { procRoot, sysRoot } = gpuHost();
    const uuid = "GPU-01000000-0000-4000-8000-000000000000";
    const smi = join(procRoot, "nvidia-smi");
    const errors = join(procRoot, "errors");
    writeFileSync(
      smi,
      `#!/bin/sh
head="GPU 0: NVIDIA H100 80GB HBM3 (UUID: ${uuid})"
case "$*" in
  "-q -x") sed 's/>GPU-[^<]*</>${uuid}</' "${capture("h100-sxm5-v13.xml")}" ;;
  "nvlink -s") printf '%s\\n\\t Link 0: 26.562 GB/s\\n' "$head" ;;
  *) printf '%s\\n\\t Link 0: CRC Errors: %s\\n' "$head" "$(cat ${errors})" ;;
esac
exit 14
`,
      { mode: 0o755 },
    );
    const watched = watchedProbe(probe(smi, null, patientMs, { procRoot, sysRoot }), { nowSeconds });
    const found: unknown[] = [];
    for (const count of [5, 900, 950, 950, 950]) {
      writeFileSync(errors, String(count));
      const { faults } = await watched.run();
      found.push(faults.map(({ kind, severity }) => `${severity} ${kind}`).sort());
      clock += count === 5 ? 300 : 60;
    }
    const inforom = "warning gpu_inforom_corrupt";
    expect(found.slice(2)).toEqual([
      ["info nvlink_errors", inforom],
      ["info nvlink_errors", inforom],
      [inforom, "warning nvlink_errors"],
    ]);
  });

  it.each([
    ["garbage", /no XML/],
    ["half", /truncated/],
    ["flood", /exceeded 4194304 bytes/],
    ["exit:9", /is not responding .*exited with code 9/],
    ["exit:3", /not available/],
  ])("is unknown on %s", async (mode, reason) => {
    replay(mode);
    const { report, gpus } = await runProbe(probe(replayer), nowSeconds);
    expect(report.state).toBe("unknown");
    expect(report.reason).toMatch(reason);
    expect(report.readings).toEqual([]);
    expect(gpus).toBeNull();
  });

  it("is unknown when nvidia-smi hangs, and kills it", async () => {
    replay("hang");
    const { report, gpus } = await runProbe(probe(replayer, null, 1000), nowSeconds);
    expect(report).toMatchObject({ state: "unknown", readings: [] });
    expect(report.reason).toContain("timed out after 1 s and was killed");
    expect(gpus).toBeNull();
  });

  it("asks each hour for damaged infoROMs, which old drivers leave out of their document", async () => {
    const { procRoot, sysRoot } = gpuHost();
    const smi = join(procRoot, "nvidia-smi");
    const answers = `[ "$*" = "-q -x" ] && exec cat "${capture("v11-retired-pages.xml")}"
[ $# = 0 ] && echo "| 0  Tesla T4 |" && echo "WARNING: infoROM is corrupted at gpu 0000:00:1E.0" && exit 14`;
    writeFileSync(smi, `#!/bin/sh\n${answers}\nexit 2\n`, { mode: 0o755 });
    const old = probe(smi, null, patientMs, { procRoot, sysRoot });
    const found: unknown[] = [];
    for (const seconds of [0, 3600, 30]) {
      clock += seconds;
      found.push((await runProbe(old, nowSeconds)).faults.map(({ kind, subject }) => `${kind} ${subject}`));
    }
    const inforom = "gpu_inforom_corrupt gpu:0000:00:1e.0";
    expect(found).toEqual([[], [inforom], [inforom]]);
  });

  it("waits longer for a slow nvidia-smi once it did not answer in time", async () => {
    const { procRoot, sysRoot } = gpuHost();
    const smi = join(procRoot, "nvidia-smi");
    writeFileSync(smi, `#!/bin/sh\nsleep 1\ncat "${capture("v11-retired-pages.xml")}"\n`, { mode: 0o755 });
    const slow = probe(smi, null, 700, { procRoot, sysRoot });
    const states: unknown[] = [];
    const started = clock - Date.now() / 1000;
    const timer = setInterval(() => {
      clock = started + Date.now() / 1000;
    }, 50);
    onTestFinished(() => clearInterval(timer));
    for (const _ of [1, 2, 3]) states.push((await runProbe(slow, nowSeconds)).report.state);
    expect(states).toEqual(["unknown", "healthy", "healthy"]);
  });

  it("is unhealthy once nvidia-smi has not answered for 2 minutes, until it does", async () => {
    const hanging = probe(replayer, null, 500);
    const faults: unknown[] = [];
    for (const [mode, seconds] of [
      ["hang", 100],
      ["hang", 30],
      ["hang", 0],
      ["ok", 0],
    ] as const) {
      replay(mode);
      faults.push((await runProbe(hanging, nowSeconds)).faults.map(({ kind }) => kind));
      clock += seconds;
    }
    expect(faults).toEqual([["check_gave_no_result"], ["check_gave_no_result"], ["gpu_driver_hung"], []]);
  });

  it("is unknown when the program is missing though the hardware is there", async () => {
    const { report } = await runProbe(probe("/nonexistent/nvidia-smi"), nowSeconds);
    expect(report).toMatchObject({ state: "unknown" });
    expect(report.reason).toContain("nvidia-smi is not installed");
  });

  it("is unknown when the program may not be run", async () => {
    const { report } = await runProbe(probe(capture("v11-retired-pages.xml")), nowSeconds);
    expect(report).toMatchObject({ state: "unknown" });
    expect(report.reason).toContain("failed to run");
  });
});

describe("createProgramRunner", () => {
  it("never starts a second call beside one that still runs", async () => {
    replay("hang");
    let clock = 1000;
    const call = createProgramRunner({ program: replayer, timeoutMs: 60_000, nowSeconds: () => clock });
    const controller = new AbortController();
    const first = call(["-q", "-x"], controller.signal);
    clock += 33;
    expect(await call(["-q", "-x"], never())).toEqual({ kind: "hung", forSeconds: 33 });
    controller.abort();
    expect((await first).kind).toBe("timed_out");
    replay("exit:9");
    expect(await call(["-q", "-x"], never())).toMatchObject({ kind: "exited", code: 9 });
  });

  it("passes arguments as they are, without a shell", async () => {
    const call = createProgramRunner({ program: replayer, timeoutMs: 20_000, nowSeconds });
    const run = await call(["-q; echo $HOME"], never());
    expect(run).toMatchObject({ kind: "exited", code: 2 });
    expect(run.kind === "exited" ? run.stdout : "").toContain("-q; echo $HOME");
  });
});

it.each([
  ["3 quiet hours", [505, 505, 505, 505, 505, 505, 505], "1111100"],
  ["a counter reset", [505, 0, 0, 0], "1110"],
])("keeps a warning about NVLink errors across an agent restart, until %s", async (_, counts, expected) => {
  const places = gpuHost();
  const [smi, uuid] = [join(places.procRoot, "../smi"), "GPU-00000000-0000-0000-0000-000000000000"];
  const install = (count: number): void =>
    writeFileSync(
      smi,
      `#!/bin/sh
case "$*" in
  "-q -x") sed 's/>GPU-[^<]*</>${uuid}</' "${capture("h100-sxm5-v13.xml")}" ;;
  "nvlink -s") echo 'GPU 0: H100 (UUID: ${uuid})\nLink 0: 26.562 GB/s' ;;
  *) echo 'GPU 0: H100 (UUID: ${uuid})\nLink 0: Recovery Errors: ${count}' ;;
esac`,
      { mode: 0o755 },
    );
  install(0);
  const busId = (await runProbe(probe(smi, null, patientMs, { procRoot: "/nowhere", sysRoot: "/nowhere" })))
    .gpus?.[0]?.busId;
  const openBefore = [createFault("nvlink_errors", `gpu:${busId}`, "NVLink 0 keeps recovering")];
  const watched = watchedProbe(probe(smi, null, patientMs, places), { nowSeconds, openBefore });
  let isOpen = "";
  for (const count of counts) {
    install(count);
    isOpen += Number((await watched.run()).faults.some(({ kind }) => kind === "nvlink_errors"));
    clock += 3600;
  }
  // Any such fault clears only at the third run without it.
  expect(isOpen).toBe(expected);
});
