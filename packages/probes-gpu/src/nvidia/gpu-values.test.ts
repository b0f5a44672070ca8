import { readCapture } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it } from "vitest";
import { fabricFault } from "./fabric.ts";
import { judgeGpu } from "./gpu.ts";
import type { GpuFacts } from "./gpu-facts.ts";
import { judgeGpuMemory } from "./gpu-memory.ts";
import { parseSmi } from "./smi-parse.ts";

const fixture = (path: string): URL => new URL(`../../../probes/fixtures/${path}`, import.meta.url);
const { withChanges } = (await import(fixture("capture.mjs").href)) as {
  withChanges(xml: string, changes: readonly (readonly [number, string, string])[]): string;
};

type Cells = Readonly<Record<string, string>>;

/** A captured GPU with some of its cells changed. */
function gpuWith(cells: Cells, file = "h100-sxm5-v13.xml"): GpuFacts {
  const changes = Object.entries(cells).map(([place, text]) => [0, place, text] as const);
  const [gpu] = parseSmi(withChanges(readCapture(`xml/${file}`), changes)).gpus;
  if (gpu === undefined) throw new Error("no GPUs");
  return gpu;
}

const found = (...args: Parameters<typeof judgeGpu>): string[] =>
  judgeGpu(...args).faults.map(({ severity, summary }) => `${severity}: ${summary}`);

const reason = "clocks_event_reasons/clocks_event_reason";
const joined = { "fabric/state": "Completed", "fabric/status": "Success" };

it("believes that the driver cools a cool GPU only while it works", () => {
  const cooled = { [`${reason}_sw_thermal_slowdown`]: "Active" };
  const idle = { ...cooled, [`${reason}_gpu_idle`]: "Active" };
  expect(found(gpuWith(idle), 16)).toEqual([]);
  expect(found(gpuWith(cooled), 16)).toHaveLength(1);
  expect(found(gpuWith({ ...idle, "temperature/memory_temp": "90 C" }), 16)).toHaveLength(1);
});

it("tells of busy GPUs that are all slowed for power which they do not draw", () => {
  const capped = { [`${reason}_sw_power_cap`]: "Active", "clocks/sm_clock": "735 MHz" };
  const starved = gpuWith({ ...capped, "gpu_power_readings/average_power_draw": "151.00 W" });
  expect(found(starved, 16)).toEqual(["warning: GPU 0 is power-throttled at only 151 of 700 W"]);
  expect(found(gpuWith(capped), 16)).toEqual([]);
  expect(found(starved, 16, undefined, [starved, gpuWith({})])).toEqual([]);
});

it.each([
  "<kmd_version>610.47</kmd_version>",
  "<driver_version>610.47 [Deprecated; will be removed in CUDA 14.0]</driver_version>",
])("finds the version of the driver in %s", (version) => {
  expect(parseSmi(`<nvidia_smi_log>${version}</nvidia_smi_log>`).driverVersion).toBe("610.47");
});

describe("few PCIe lanes", () => {
  const width = "pci/pci_gpu_link_info/link_widths/current_link_width";

  it("are no fault on a superchip, or below the made-up port of a virtual machine", () => {
    expect(found(gpuWith({ [width]: "1x", product_name: "NVIDIA GH200 480GB" }), 16)).toEqual([]);
    expect(found(gpuWith({ [width]: "8x" }), 32)).toEqual([]);
    expect(found(gpuWith({ [width]: "1x" }), 16)).toEqual([
      "warning: GPU 0 is using 1 of 16 PCIe lanes under load",
    ]);
  });
});

describe("the fabric of a GPU", () => {
  it.each<[Cells, string]>([
    [
      { "fabric/status": "Unknown Error" },
      "critical: GPU 0: failed to join the NVLink fabric (Unknown Error)",
    ],
    [
      { "fabric/health/partition_assigned": "False" },
      'warning: GPU 0: the NVLink fabric reports "limited (no partition)"',
    ],
  ])("has failed with %o", (cells, fault) => {
    expect(found(gpuWith({ ...joined, ...cells }), 16)).toEqual([fault]);
  });

  it("is not compared with GPUs that are still joining", () => {
    const joining = { state: "In Progress", status: null, health: null, clique: "0.0" };
    expect(fabricFault({ ...joining, state: "Completed", clique: "a.7" }, [joining, joining])).toBeNull();
  });

  it("is that of the others, and on a superchip the rack has its manager", () => {
    const inClique = (id: string): GpuFacts =>
      gpuWith({ ...joined, product_name: "NVIDIA GB200", "fabric/clusterUuid": "a", "fabric/cliqueId": id });
    const all = ["0", "7", "7", "7"].map(inClique);
    expect(all.map((gpu) => judgeGpu(gpu, 16, undefined, all).faults)).toMatchObject([
      [
        {
          summary: expect.stringContaining("NVLink clique differs"),
          action: expect.stringContaining("rack"),
          drainAdvice: "keep_drained",
        },
      ],
      [],
      [],
      [],
    ]);
  });

  it("has no links with MIG", () => {
    const links = { fault: "18 NVLinks went down", errors: null, unread: null };
    expect(found(gpuWith({}, "v13-mig.xml"), 16, links)).toEqual([]);
  });
});

describe("the wear of a GPU", () => {
  const pages = (single: number, double: number): Cells => ({
    "retired_pages/multiple_single_bit_retirement/retired_count": String(single),
    "retired_pages/double_bit_retirement/retired_count": String(double),
  });
  const sram = (count: number): Cells => ({ "ecc_errors/aggregate/sram_uncorrectable": String(count) });
  const rows = (count: number): Cells => ({ "remapped_rows/remapped_row_unc": String(count) });

  it.each<[string, Cells, string[]]>([
    ["v11-retired-pages.xml", pages(50, 9), []],
    ["v11-retired-pages.xml", pages(50, 10), ["warning: GPU 0 has retired 60 memory pages (limit 64)"]],
    ["v11-retired-pages.xml", pages(0, 63), ["warning: GPU 0 has retired 63 memory pages (limit 64)"]],
    ["v11-remapped-rows.xml", sram(4), []],
    ["v11-remapped-rows.xml", sram(5), ["warning: GPU 0 has 5 lifetime uncorrectable SRAM errors"]],
    ["v11-remapped-rows.xml", rows(511), []],
    [
      "v11-remapped-rows.xml",
      rows(512),
      ["warning: GPU 0 has remapped 512 memory rows and reached the limit"],
    ],
  ])("counts near its limit: %s %o", (file, cells, faults) => {
    expect(found(gpuWith(cells, file), null)).toEqual(faults);
  });
});

it("notes settings that a site may have chosen", () => {
  const gpu = gpuWith({ compute_mode: "Prohibited", "ecc_mode/pending_ecc": "Disabled" });
  expect(judgeGpu(gpu, 16)).toMatchObject({
    faults: [],
    notes: expect.arrayContaining(["compute mode is Prohibited", "ECC mode change pending a reset"]),
  });
});

describe("value formats", () => {
  const [core, memory, margin] = [
    "temperature/gpu_temp",
    "temperature/memory_temp",
    "temperature/gpu_temp_tlimit",
  ];

  it.each<Cells>([
    { [core]: "33.12 C", [memory]: "41.50 C", [margin]: "53.88 C" },
    { "temperature/gpu_temp_slow_tlimit_threshold": "-2.00 C" },
    { "utilization/gpu_util": "99.5 %", "fb_memory_usage/used": "1.25 GiB" },
    { "temperature/gpu_target_temperature": "Auto", "utilization/encoder_util": "3 of 7 engines" },
    { [core]: "306 K", "fb_memory_usage/total": "85 GB" },
    { gpu_recovery_action: "No Action Required" },
    { ...joined, "fabric/status": "OK", "fabric/health/bandwidth": "Not Degraded" },
    { [core]: "0.00 C", "gpu_virtualization_mode/virtualization_mode": "VGPU" },
  ])("raises no fault for %o", (cells) => {
    expect(found(gpuWith(cells), 16)).toEqual([]);
  });

  it.each([
    [core, "306.27 K", "temperature"],
    [memory, "33,12 C", "temperature"],
    ["remapped_rows/remapped_row_failure", "Never", "remapped rows"],
    ["fabric/state", "Registered", "NVLink fabric"],
    ["clocks/sm_clock", "1.98 GHz", "clocks"],
  ])("notes that %s is not checked when it reads %s", (place, text, part) => {
    const { faults, notes } = judgeGpu(gpuWith({ [place]: text }), 16);
    expect(faults).toEqual([]);
    expect(notes).toContain(`unrecognized format, not checked: ${part}`);
  });

  it.each([
    [core, "0.00 C"],
    [core, "511.50 C"],
    [core, "nan C"],
    [memory, "Unknown Error"],
    [memory, "Timeout"],
    [memory, "4294967295.00 C"],
    ["remapped_rows/remapped_row_failure", "Corrupted infoROM"],
    ["remapped_rows/remapped_row_unc", "-1"],
    ["remapped_rows/remapped_row_unc", "18446744073709551615"],
  ])("reports a failed read when %s reads %s", (place, text) => {
    expect(found(gpuWith({ [place]: text }), 16)).toEqual([expect.stringContaining(`(${text})`)]);
  });

  it.each(["temperature", "ecc_errors", "clocks", "fabric"])(
    "judges a new element in %s only by NVML errors",
    (section) => {
      const faultsWith = (text: string): string[] => {
        const xml = readCapture("xml/h100-sxm5-v13.xml").replace(`<${section}>`, `$&<novel>${text}</novel>`);
        return parseSmi(xml).gpus.flatMap((gpu) => found(gpu, 16));
      };
      const values = [
        "",
        "-3 %",
        "Failsafe",
        "No Error",
        "Unknown",
        "[0, 1]",
        "No Reset Required",
        "1798761600000000",
      ];
      expect(values.flatMap(faultsWith)).toEqual([]);
      for (const text of ["Unknown Error", "ERR!", "[GPU requires reset]", "GPU is lost"])
        expect(faultsWith(text), text).toHaveLength(1);
    },
  );

  it.each<Cells>([{ [core]: "97.5 °C" }, { "remapped_rows/remapped_row_failure": "True" }])(
    "finds the fault in %o",
    (cells) => {
      expect(found(gpuWith(cells), 16)).toHaveLength(1);
    },
  );

  it("skips the orphaned memory check for an unknown unit", () => {
    const gpu = gpuWith({ "fb_memory_usage/used": "70 GB" });
    expect(judgeGpuMemory([gpu], { seesAll: true, gone: new Set() })).toMatchObject({
      absence: "not_applicable",
      measures: [{ value: null }],
    });
  });

  it("rounds temperatures in messages only", () => {
    const hot = gpuWith({
      [core]: "86.62 C",
      [margin]: "0.37 C",
      "temperature/gpu_temp_slow_tlimit_threshold": "-2.00 C",
    });
    expect(hot.temperatures.gpu.value).toBe(86.62);
    expect(found(hot, 16)).toEqual(["warning: GPU 0 is at 87 °C (slowdown threshold 89 °C)"]);
    expect(found(gpuWith({ [memory]: "96.25 C" }), 16)).toEqual([
      "warning: GPU 0 has a memory temperature of 96 °C (limit 95 °C)",
    ]);
  });
});
