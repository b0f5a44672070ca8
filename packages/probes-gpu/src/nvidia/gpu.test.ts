import { reasonOfFaults, stateOfFaults } from "@ringrift/probe-kit/internal";
import { bySource, readCapture } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it } from "vitest";
import { judgeGpu } from "./gpu.ts";
import { parseSmi } from "./smi-parse.ts";

const { withChanges } = (await import(
  new URL("../../../probes/fixtures/capture.mjs", import.meta.url).href
)) as {
  withChanges(xml: string, changes: readonly (readonly [number, string, string])[]): string;
};
const xml = (name: string) => readCapture(`xml/${name}`);

/** The verdict on a GPU, with the state and the reason that follow from it. */
function concludeGpu(...args: Parameters<typeof judgeGpu>) {
  const verdict = judgeGpu(...args);
  return { ...verdict, state: stateOfFaults(verdict.faults), reason: reasonOfFaults(verdict.faults) };
}

/** The verdict on a GPU after some of its cells were changed. */
function verdictOn(file: string, changes: Readonly<Record<string, string>>, slotWidth: number | null = null) {
  let text = xml(file);
  for (const [name, value] of Object.entries(changes)) {
    if (name.includes("/")) {
      text = withChanges(text, [[0, name, value]]);
      continue;
    }
    if (!text.includes(`<${name}>`)) throw new Error(`${file} has no <${name}> to change`);
    text = text.replace(new RegExp(`<${name}>[^<]*</${name}>`), `<${name}>${value}</${name}>`);
  }
  const [gpu] = parseSmi(text).gpus;
  if (gpu === undefined) throw new Error("no GPUs");
  return concludeGpu(gpu, slotWidth);
}

const stateOn = (...args: Parameters<typeof verdictOn>) => verdictOn(...args).state;

describe("judgeGpu", () => {
  it.each([
    "v12-mig.xml",
    "v11-remapped-rows.xml",
    "v10-sparse.xml",
    "v13-mig.xml",
    "v13-consumer.xml",
    "v13-ecc-disabled.xml",
    "v11-retired-pages.xml",
  ])("%s is healthy when unchanged", (file) => expect(stateOn(file, {})).toBe("healthy"));

  it("calls a fully loaded GPU healthy", () => {
    expect(stateOn("h100-sxm5-v13.xml", { gpu_util: "100 %" })).toBe("healthy");
  });

  it("judges heat by the GPU's own limits", () => {
    const at = (degrees: number) => stateOn("v11-retired-pages.xml", { gpu_temp: `${degrees} C` });
    expect([at(88), at(89), at(92), at(93), at(96)]).toEqual([
      "healthy",
      "degraded",
      "degraded",
      "unhealthy",
      "unhealthy",
    ]);
    expect(verdictOn("v11-retired-pages.xml", { gpu_temp: "96 C" }).reason).toBe(
      "GPU 0 is at 96 °C (shutdown threshold 96 °C)",
    );
  });

  it("judges heat by margins where the GPU tells only those", () => {
    const at = (left: number) => stateOn("v13-mig.xml", { gpu_temp_tlimit: `${left} C` });
    expect([at(3), at(2), at(-1), at(-2), at(-8)]).toEqual([
      "healthy",
      "degraded",
      "degraded",
      "unhealthy",
      "unhealthy",
    ]);
  });

  it("asks for a reset when pages, rows or repairs wait for one", () => {
    for (const verdict of [
      verdictOn("v11-retired-pages.xml", { pending_retirement: "Yes" }),
      verdictOn("v11-retired-pages.xml", { pending_blacklist: "Yes" }),
      verdictOn("v11-remapped-rows.xml", { remapped_row_pending: "Yes" }),
      verdictOn("v13-consumer.xml", { tpc_repair_pending: "Yes" }),
    ]) {
      expect(verdict.state).toBe("degraded");
      expect(verdict.faults[0]?.action).toContain("reset");
    }
  });

  it("asks for a replacement when remapping failed, whatever else is pending", () => {
    const verdict = verdictOn("v11-remapped-rows.xml", {
      remapped_row_failure: "Yes",
      remapped_row_pending: "Yes",
    });
    expect(verdict.state).toBe("unhealthy");
    expect(verdict.faults.map(({ action }) => action)).toEqual([expect.stringContaining("replace the GPU")]);
    expect(stateOn("v13-mig.xml", { unrepairable_memory: "Yes" })).toBe("unhealthy");
  });

  it("is unhealthy after an uncorrected error, not after corrected ones", () => {
    expect(stateOn("v11-retired-pages.xml", { dram_uncorrectable: "1" })).toBe("unhealthy");
    expect(stateOn("v13-mig.xml", { sram_uncorrectable_parity: "1" })).toBe("unhealthy");
    expect(stateOn("v11-retired-pages.xml", { dram_correctable: "9000" })).toBe("healthy");
  });

  it("is unhealthy for heat that slows the hardware, degraded for a power brake, and fine at its power cap", () => {
    const slowed = (...reasons: string[]) =>
      stateOn(
        "v12-mig.xml",
        Object.fromEntries(reasons.map((name) => [`clocks_event_reason_${name}`, "Active"])),
      );
    expect(slowed("hw_slowdown", "hw_thermal_slowdown")).toBe("unhealthy");
    expect(slowed("hw_thermal_slowdown")).toBe("degraded");
    expect(slowed("hw_slowdown", "hw_power_brake_slowdown")).toBe("degraded");
    expect(slowed("hw_slowdown")).toBe("degraded");
    expect(slowed("sw_power_cap")).toBe("healthy");
    expect(
      stateOn("v11-retired-pages.xml", { clocks_throttle_reason_hw_power_brake_slowdown: "Active" }),
    ).toBe("degraded");
  });

  it("takes missing lanes as a fault only under load and when the slot has them", () => {
    expect(verdictOn("v11-retired-pages.xml", {}, 16)).toMatchObject({
      state: "healthy",
      notes: ["using 8 of 16 PCIe lanes", "persistence mode is off"],
    });
    expect(stateOn("v11-retired-pages.xml", { gpu_util: "10 %" }, 16)).toBe("degraded");
    expect(stateOn("v11-retired-pages.xml", { gpu_util: "9 %" }, 16)).toBe("healthy");
    expect(stateOn("v11-retired-pages.xml", { gpu_util: "90 %" }, 8)).toBe("healthy");
    expect(stateOn("v11-retired-pages.xml", { gpu_util: "90 %" }, null)).toBe("healthy");
  });

  it("notes what is worth knowing and no fault", () => {
    const notesOn = (file: string, changes: Readonly<Record<string, string>>) => {
      const { state, notes } = verdictOn(file, changes);
      expect(state).toBe("healthy");
      return notes;
    };
    const capped = { clocks_event_reason_sw_power_cap: "Active" };
    expect(notesOn("v12-mig.xml", capped)).toEqual(notesOn("v12-mig.xml", {}));
    expect(notesOn("v12-mig.xml", { ...capped, current_power_limit: "250.00 W" })).toContain(
      `throttled by a 250 W power limit (default: ${bySource({ synthetic: 400, thirdParty: 500 })} W)`,
    );
    expect(notesOn("v13-mig.xml", {}).join()).toMatch(/MIG with \d+ devices/);
  });

  it("takes a slow link, low clocks and a power-saving state as a fault only under load", () => {
    const slow = (changes: Readonly<Record<string, string>>) =>
      verdictOn("h100-sxm5-v13.xml", changes).faults.map(({ kind }) => kind);
    expect(slow({ current_link_gen: "4" })).toEqual(["gpu_pcie_slow"]);
    expect(slow({ current_link_gen: "1", gpu_util: "51 %" })).toEqual(["gpu_pcie_slow"]);
    expect(slow({ current_link_gen: "1", gpu_util: "50 %" })).toEqual([]);
    expect(slow({ current_link_gen: "N/A" })).toEqual([]);
    expect(slow({ sm_clock: "659 MHz" })).toEqual(["gpu_slowed"]);
    expect(slow({ sm_clock: "661 MHz" })).toEqual([]);
    expect(slow({ sm_clock: "345 MHz", gpu_util: "51 %" })).toEqual(["gpu_slowed"]);
    expect(slow({ sm_clock: "345 MHz", gpu_util: "50 %" })).toEqual([]);
    expect(slow({ performance_state: "P8" })).toEqual(["gpu_slowed"]);
    expect(slow({ performance_state: "P2" })).toEqual([]);
  });

  it("takes slow for no fault where it is wanted or ordinary", () => {
    const slow = { sm_clock: "345 MHz", current_link_gen: "1", performance_state: "P8", gpu_util: "79 %" };
    const kinds = (changes: Readonly<Record<string, string>>) =>
      verdictOn("h100-sxm5-v13.xml", { ...slow, ...changes }).faults.map(({ kind }) => kind);
    /** With application clocks that an operator set. */
    const clockedAt = (megahertz: number, changes: Readonly<Record<string, string>>) =>
      kinds({ ...changes, "applications_clocks/graphics_clock": `${megahertz} MHz` });
    expect(kinds({})).toEqual(["gpu_slowed", "gpu_pcie_slow"]);
    const set = { performance_state: "P0", clocks_event_reason_applications_clocks_setting: "Active" };
    expect(kinds(set)).toEqual(["gpu_slowed", "gpu_pcie_slow"]);
    expect(clockedAt(345, set)).toEqual(["gpu_pcie_slow"]);
    expect(kinds({ current_power_limit: "200.00 W" })).toEqual(["gpu_pcie_slow"]);
    expect(kinds({ type: "G" })).toEqual([]);
    expect(kinds({ type: "G", gpu_util: "81 %" })).toEqual(["gpu_slowed", "gpu_pcie_slow"]);
    const onBattery = {
      hw_slowdown: "Active",
      hw_power_brake_slowdown: "Active",
      sw_thermal_slowdown: "Active",
    };
    const braked = Object.entries(onBattery).map(([name, text]) => [`clocks_event_reason_${name}`, text]);
    expect(kinds({ product_name: "RTX 4090 Laptop GPU", ...Object.fromEntries(braked) })).toEqual([]);
  });

  it("does not ask to reseat what is no card", () => {
    const actionOn = (name: string) =>
      verdictOn("h100-sxm5-v13.xml", { product_name: name, current_link_gen: "1" }).faults[0]?.action;
    expect(actionOn("NVIDIA H100 PCIe")).toContain("reseat");
    expect(actionOn("NVIDIA H100 80GB HBM3")).not.toContain("reseat");
  });

  it("follows the driver's own advice", () => {
    const advised = (text: string) => stateOn("v13-mig.xml", { gpu_recovery_action: text });
    expect([
      advised("None"),
      advised("N/A"),
      advised("Reset"),
      advised("Reboot"),
      advised("Drain and Reset"),
      advised("Bus Reset"),
      advised("Recover IMEX Domain"),
    ]).toEqual(["healthy", "healthy", "unhealthy", "unhealthy", "degraded", "unhealthy", "degraded"]);
  });

  it("asks for what the driver asks for", () => {
    const actionOn = (text: string) =>
      verdictOn("v13-mig.xml", { gpu_recovery_action: text }).faults[0]?.action;
    expect(actionOn("Reboot")).toBe("Drain the node, then reboot it.");
    expect(actionOn("System Reboot")).toBe("Drain the node, then reboot it.");
    expect(actionOn("Reset")).toContain("nvidia-smi --gpu-reset");
    expect(actionOn("Recover IMEX Domain")).toContain("nvidia-imex");
  });

  it("names the NVLinks and the fabric that failed", () => {
    const [gpu] = parseSmi(xml("h100-sxm5-v13.xml")).gpus;
    if (gpu === undefined) throw new Error("no GPUs");
    const fabric = (state: string, status: string) => ({ ...gpu, fabric: { state, status, health: null } });
    const faults = [
      ...concludeGpu(gpu, null, { fault: "NVLink 3 went down", errors: null, unread: null }).faults,
      ...concludeGpu(fabric("In Progress", "N/A"), null).faults,
      ...concludeGpu(fabric("Completed", "Failure"), null).faults,
    ];
    expect(faults.map(({ kind, severity, summary }) => `${severity} ${kind}: ${summary}`)).toEqual([
      "warning nvlink_down: GPU 0: NVLink 3 went down",
      "warning nvlink_fabric_error: GPU 0: the NVLink fabric is not ready (In Progress)",
      "critical nvlink_fabric_error: GPU 0: failed to join the NVLink fabric (Failure)",
    ]);
  });

  it("follows the reset flags of older drivers", () => {
    expect(stateOn("v12-mig.xml", { reset_required: "Yes" })).toBe("unhealthy");
    expect(stateOn("v12-mig.xml", { drain_and_reset_recommended: "Yes" })).toBe("degraded");
    expect(stateOn("v12-mig.xml", { reset_required: "Requested functionality has been deprecated" })).toBe(
      "healthy",
    );
  });

  it("is unhealthy when any cell says that the GPU is lost or requires a reset", () => {
    expect(stateOn("v11-retired-pages.xml", { fan_speed: "GPU is lost" })).toBe("unhealthy");
    expect(stateOn("v11-retired-pages.xml", { gpu_util: "[GPU requires reset]" })).toBe("unhealthy");
  });

  it("is unknown when the sensors fail, and a virtual GPU without sensors is not", () => {
    const broken = verdictOn("v11-retired-pages.xml", { gpu_temp: "ERR!" });
    expect(broken).toMatchObject({ state: "unknown", reason: "GPU 0 did not report temperature (ERR!)" });
    expect(stateOn("v11-retired-pages.xml", { gpu_temp: "0 C" })).toBe("unknown");
    expect(stateOn("v11-retired-pages.xml", { gpu_temp: "N/A", virtualization_mode: "VGPU" })).toBe(
      "healthy",
    );
  });

  it.each([
    ["v11-remapped-rows.xml", "remapped_row_failure", "remapped rows"],
    ["v11-remapped-rows.xml", "remapped_row_pending", "remapped rows"],
    ["v11-retired-pages.xml", "pending_retirement", "retired pages"],
    ["v11-retired-pages.xml", "pending_blacklist", "retired pages"],
    ["v13-consumer.xml", "tpc_repair_pending", "ECC errors"],
    ["v13-mig.xml", "unrepairable_memory", "ECC errors"],
    ["v13-mig.xml", "sram_threshold_exceeded", "ECC errors"],
    ["v11-retired-pages.xml", "dram_correctable", "ECC errors"],
    ["v11-retired-pages.xml", "dram_uncorrectable", "ECC errors"],
    ["v13-mig.xml", "sram_uncorrectable_parity", "ECC errors"],
    ["v11-retired-pages.xml", "current_link_width", "PCIe link"],
    ["v11-remapped-rows.xml", "clocks_throttle_reason_hw_slowdown", "throttle reasons"],
  ])("%s is unknown when %s cannot be read, and names the value", (file, cell, name) => {
    for (const text of ["ERR!", "Unknown Error", "[Insufficient Permissions]", ""]) {
      const verdict = verdictOn(file, { [cell]: text });
      expect(verdict).toMatchObject({
        state: "unknown",
        reason: `GPU 0 did not report ${name} (${text || "empty"})`,
      });
    }
    for (const text of ["N/A", "[Not Supported]", "[Function Not Found]"])
      expect(stateOn(file, { [cell]: text })).toBe("healthy");
  });

  it("asks for rights where those are missing", () => {
    const actionOn = (text: string) => verdictOn("v13-mig.xml", { gpu_temp: text }).faults[0]?.action;
    expect(actionOn("[Insufficient Permissions]")).toContain("/dev/nvidia-caps");
    expect(actionOn("ERR!")).toContain("NVRM");
  });

  it("is unknown when all that it tells of remapped rows is an error", () => {
    const text = xml("v11-remapped-rows.xml").replace(/<remapped_rows>[\s\S]*?<\/remapped_rows>/, (rows) =>
      rows.replace(/>[\s\S]*</, ">ERR!<"),
    );
    const [gpu] = parseSmi(text).gpus;
    expect(gpu && concludeGpu(gpu, null)).toMatchObject({
      state: "unknown",
      reason: "GPU 0 did not report remapped rows (ERR!)",
    });
  });

  it.each([
    [
      "v11-retired-pages.xml",
      { gpu_temp: "89 C" },
      "warning gpu_overheating: GPU 0 is at 89 °C (slowdown threshold 93 °C)",
    ],
    [
      "v11-retired-pages.xml",
      { gpu_temp: "93 C" },
      "critical gpu_overheating: GPU 0 is at 93 °C (slowdown threshold 93 °C)",
    ],
    [
      "v13-mig.xml",
      { gpu_temp_tlimit: "2 C", gpu_temp: "42 C" },
      "warning gpu_overheating: GPU 0 is at 42 °C (slowdown threshold 46 °C)",
    ],
    [
      "v13-mig.xml",
      { gpu_temp_tlimit: "-2 C", gpu_temp: "N/A" },
      "critical gpu_overheating: GPU 0 has reached its slowdown threshold",
    ],
    [
      "v13-mig.xml",
      { gpu_temp_tlimit: "-1 C", gpu_temp: "N/A" },
      "warning gpu_overheating: GPU 0 is 1 °C below its slowdown threshold",
    ],
    [
      "v12-mig.xml",
      { memory_temp: "95 C" },
      "warning gpu_overheating: GPU 0 has a memory temperature of 95 °C (limit 95 °C)",
    ],
    [
      "v12-mig.xml",
      { clocks_event_reason_hw_thermal_slowdown: "Active" },
      "warning gpu_overheating: GPU 0 is thermally throttled",
    ],
    [
      "v12-mig.xml",
      { clocks_event_reason_hw_power_brake_slowdown: "Active" },
      "warning gpu_slowed: GPU 0 is throttled by the chassis power brake",
    ],
    [
      "v12-mig.xml",
      { clocks_event_reason_hw_slowdown: "Active" },
      "warning gpu_slowed: GPU 0 is throttled by a hardware slowdown",
    ],
    [
      "v11-retired-pages.xml",
      { fan_speed: "GPU is lost" },
      "critical gpu_lost: GPU 0 is lost: the driver cannot reach it",
    ],
    [
      "v11-retired-pages.xml",
      { gpu_util: "[GPU requires reset]" },
      "critical gpu_needs_reset: GPU 0 needs a reset",
    ],
    [
      "v13-mig.xml",
      { gpu_recovery_action: "Reboot" },
      'critical gpu_needs_reset: GPU 0 needs recovery: the driver asks for "Reboot"',
    ],
    [
      "v13-mig.xml",
      { gpu_recovery_action: "Drain and Reset" },
      'warning gpu_repair_pending: GPU 0 needs recovery: the driver asks for "Drain and Reset"',
    ],
    [
      "v11-remapped-rows.xml",
      { remapped_row_failure: "Yes" },
      "critical gpu_broken: GPU 0 has a row remapping failure",
    ],
    [
      "v11-remapped-rows.xml",
      { remapped_row_pending: "Yes" },
      "warning gpu_repair_pending: GPU 0 has a row remap pending until the next reset",
    ],
    ["v13-mig.xml", { unrepairable_memory: "Yes" }, "critical gpu_broken: GPU 0 has unrepairable memory"],
    [
      "v13-mig.xml",
      { sram_threshold_exceeded: "Yes" },
      "critical gpu_broken: GPU 0 exceeded its lifetime SRAM error threshold",
    ],
    [
      "v11-retired-pages.xml",
      { pending_retirement: "Yes" },
      "warning gpu_repair_pending: GPU 0 has a page retirement pending until the next reset",
    ],
    [
      "v13-consumer.xml",
      { tpc_repair_pending: "Yes" },
      "warning gpu_repair_pending: GPU 0 has an on-chip repair pending until the next reset",
    ],
    [
      "v11-retired-pages.xml",
      { dram_uncorrectable: "1" },
      "critical gpu_memory_errors: GPU 0 had 1 uncorrectable ECC error",
    ],
    [
      "v11-retired-pages.xml",
      { dram_uncorrectable: "3" },
      "critical gpu_memory_errors: GPU 0 had 3 uncorrectable ECC errors",
    ],
    [
      "v11-retired-pages.xml",
      { gpu_util: "90 %" },
      "warning gpu_pcie_lanes_missing: GPU 0 is using 8 of 16 PCIe lanes under load",
    ],
  ])("%s with %o says which GPU has which fault", (file, changes, text) => {
    const { faults } = verdictOn(file, changes, 16);
    expect(faults.map(({ kind, severity, summary }) => `${severity} ${kind}: ${summary}`)).toEqual([text]);
  });

  it("is as bad as what is known beside a value that cannot be read", () => {
    const verdict = verdictOn("v11-remapped-rows.xml", {
      remapped_row_failure: "ERR!",
      dram_uncorrectable: "3",
    });
    expect(verdict.state).toBe("unhealthy");
    expect(verdict.reason).toContain("GPU 0 did not report remapped rows (ERR!)");
  });
});
