import { busKey } from "./bus-id.ts";
import { parseFabric } from "./fabric.ts";
import type { EccCounter, GpuFacts, MigDevice, SlowdownReason, Temperatures } from "./gpu-facts.ts";
import { integratedBusId, isGuest } from "./gpu-model.ts";
import { parseGpuProcesses } from "./gpu-processes.ts";
import { safetyValues } from "./safety-values.ts";
import { allText, descend, mixedTexts, parseSmiXml, textAt } from "./smi-document.ts";
import type { SmiElement } from "./smi-elements.ts";
import { powerPlaces, smiReadings } from "./smi-readings.ts";
import {
  absent,
  type Cell,
  type CellFault,
  cellFault,
  firstKnown,
  flag,
  isErrorText,
  isUnreadable,
  quantity,
  quantityWithin,
} from "./smi-value.ts";

export interface SmiReport {
  readonly driverVersion: string | null;
  /** How many GPUs the driver counts, which may be more than it describes. */
  readonly attachedGpus: number | null;
  readonly gpus: readonly GpuFacts[];
  /** What nvidia-smi said around and between the values. */
  readonly notices: string;
}

const maxGpus = 64;

/**
 * Reads the output of `nvidia-smi -q -x` of drivers 418 to 6xx. Looks for moved elements in all
 * their places.
 *
 * @throws ProbeError `PROBE_BAD_INPUT` when there is no complete document.
 */
export function parseSmi(output: string): SmiReport {
  const gpus: GpuFacts[] = [];
  const gpuNotices: string[] = [];
  const { root, notices } = parseSmiXml(output, (gpu) => {
    if (gpus.length < maxGpus) gpus.push(gpuFacts(gpu, gpus.length));
    mixedTexts(gpu, gpuNotices);
  });
  return {
    // From 610 on it has a new name, and the old one may have a remark behind its value.
    driverVersion:
      textAt(root, "kmd_version") ?? textAt(root, "driver_version")?.replace(/ \[.*/, "") ?? null,
    attachedGpus: quantity(textAt(root, "attached_gpus"), [""]).value,
    gpus,
    notices: [notices, textAt(root, "error_string") ?? "", ...mixedTexts(root), ...gpuNotices]
      .filter((text) => text !== "")
      .join("\n"),
  };
}

function gpuFacts(gpu: SmiElement, index: number): GpuFacts {
  const at = (...path: string[]) => textAt(gpu, ...path);
  const busId = gpu.id ?? at("pci", "pci_bus_id") ?? "";
  const repairs = ["channel_repair_pending", "tpc_repair_pending"].map((name) =>
    flag(at("ecc_errors", name)),
  );
  const migDevices =
    descend(gpu, "mig_devices")?.children.filter((child) => child.name === "mig_device") ?? [];
  return {
    index,
    busId: absent(busId).absence === "not_applicable" ? integratedBusId : busKey(busId),
    uuid: at("uuid") ?? "",
    serial: /^(?!0+$)\w{5,40}$/.exec(at("serial") ?? "")?.[0] ?? null,
    name: at("product_name") ?? "",
    vbios: at("vbios_version") ?? "",
    fault: gpu.children
      .filter(isDriverText)
      .reduce<CellFault | null>((found, child) => found ?? cellFault(allText(child)), null),
    utilization: quantityWithin(at("utilization", "gpu_util"), ["%"], 0, 1),
    memoryUsedBytes: bytes(at("fb_memory_usage", "used")),
    memoryTotalBytes: bytes(at("fb_memory_usage", "total")),
    temperatures: temperatures(gpu),
    powerWatts: power(gpu, ["power_draw", "average_power_draw", "instant_power_draw"]),
    powerLimitWatts: power(gpu, ["current_power_limit", "enforced_power_limit", "power_limit"]),
    smClockHertz: clock(at("clocks", "sm_clock")),
    memoryClockHertz: clock(at("clocks", "mem_clock")),
    slowdowns: slowdowns(gpu),
    ecc: eccCounters(gpu),
    retirementPending: anyTrue([
      flag(at("retired_pages", "pending_retirement")),
      flag(at("retired_pages", "pending_blacklist")),
    ]),
    remapPending: remapFlag(gpu, "remapped_row_pending"),
    remapFailure: remapFlag(gpu, "remapped_row_failure"),
    repairPending: anyTrue(repairs),
    unrepairableMemory: flag(at("ecc_errors", "unrepairable_memory")),
    sramThresholdExceeded: flag(at("ecc_errors", "aggregate", "sram_threshold_exceeded")),
    recoveryAction: recoveryAction(at("gpu_recovery_action")) ?? resetStatus(gpu),
    tellsRecovery: tellsRecovery(at("gpu_recovery_action")),
    linkGeneration: quantity(at("pci", "pci_gpu_link_info", "pcie_gen", "current_link_gen"), [""]),
    linkGenerationMax: quantity(at("pci", "pci_gpu_link_info", "pcie_gen", "max_link_gen"), [""]),
    linkWidth: quantity(at("pci", "pci_gpu_link_info", "link_widths", "current_link_width"), ["x"]),
    linkWidthMax: quantity(at("pci", "pci_gpu_link_info", "link_widths", "max_link_width"), ["x"]),
    migEnabled: flag(at("mig_mode", "current_mig")).value === true,
    migDevices: migDevices.map(migDevice),
    migChangePending: differ(flag(at("mig_mode", "current_mig")), flag(at("mig_mode", "pending_mig"))),
    virtualization: at("gpu_virtualization_mode", "virtualization_mode"),
    license: licenseOf(gpu),
    isCoherent: at("addressing_mode")?.toUpperCase() === "ATS",
    persistence: flag(at("persistence_mode")),
    fabric: parseFabric(gpu),
    processes: parseGpuProcesses(gpu),
    readings: smiReadings(gpu),
    safety: safetyValues(gpu),
  };
}

/** A virtual GPU. A card that was handed to a virtual machine as a whole works at full speed without a licence. */
function licenseOf(gpu: SmiElement): string | null {
  if (!isGuest(textAt(gpu, "gpu_virtualization_mode", "virtualization_mode"))) return null;
  return textAt(gpu, "vgpu_software_licensed_product", "license_status");
}

function differ(a: Cell<boolean>, b: Cell<boolean>): boolean {
  return a.value !== null && b.value !== null && a.value !== b.value;
}

/** Any user can choose the name of a process. */
function isDriverText({ name }: SmiElement): boolean {
  return name !== "processes";
}

const bytes = (text: string | null): Cell<number> =>
  quantityWithin(text, ["KiB", "MiB", "GiB"], 0, Number.MAX_SAFE_INTEGER);

const clock = (text: string | null): Cell<number> => quantityWithin(text, ["MHz"], 0, 1e11);

function power(gpu: SmiElement, names: readonly string[]): Cell<number> {
  return firstKnown(
    powerPlaces.flatMap((place) =>
      names.map((name) => quantityWithin(textAt(gpu, ...place.split("/"), name), ["W"], 0, 1e5)),
    ),
  );
}

function temperatures(gpu: SmiElement): Temperatures {
  const at = (name: string) => quantity(textAt(gpu, "temperature", name), ["C"]);
  // GPUs that fail to read their sensor report 0 or less. Virtual ones have none, and may report 0.
  const hasSensor = !isGuest(textAt(gpu, "gpu_virtualization_mode", "virtualization_mode"));
  const sensor = (name: string): Cell<number> => {
    const text = textAt(gpu, "temperature", name);
    if (!hasSensor && at(name).value === 0) return { value: null, absence: "not_applicable", text };
    return quantityWithin(text, ["C"], 1, 250);
  };
  return {
    gpu: sensor("gpu_temp"),
    slowdown: sensor("gpu_temp_slow_threshold"),
    shutdown: sensor("gpu_temp_max_threshold"),
    limitMargin: at("gpu_temp_tlimit"),
    slowdownMargin: at("gpu_temp_slow_tlimit_threshold"),
    shutdownMargin: at("gpu_temp_max_tlimit_threshold"),
    memory: sensor("memory_temp"),
    memoryMax: sensor("gpu_temp_max_mem_threshold"),
  };
}

function slowdowns(gpu: SmiElement): Record<SlowdownReason, Cell<boolean>> {
  const find = (reason: SlowdownReason) =>
    firstKnown(
      ["clocks_event_reason", "clocks_throttle_reason"].map((prefix) =>
        flag(textAt(gpu, `${prefix}s`, `${prefix}_${reason}`)),
      ),
    );
  return {
    hw_slowdown: find("hw_slowdown"),
    hw_thermal_slowdown: find("hw_thermal_slowdown"),
    hw_power_brake_slowdown: find("hw_power_brake_slowdown"),
    sw_thermal_slowdown: find("sw_thermal_slowdown"),
    sw_power_cap: find("sw_power_cap"),
    sync_boost: find("sync_boost"),
    applications_clocks_setting: find("applications_clocks_setting"),
    display_clocks_setting: find("display_clocks_setting"),
    gpu_idle: find("gpu_idle"),
  };
}

function eccCounters(gpu: SmiElement): EccCounter[] {
  return (["volatile", "aggregate"] as const).flatMap((scope) =>
    (descend(gpu, "ecc_errors", scope)?.children ?? []).flatMap((child): EccCounter[] => {
      // Before driver 440: <single_bit> and <double_bit>, each with a total.
      if (child.name === "single_bit" || child.name === "double_bit") {
        const kind = child.name === "single_bit" ? "corrected" : "uncorrected";
        return [{ kind, scope, location: "all", count: counter(textAt(child, "total")) }];
      }
      const match = /^(sram|dram)_(un)?correctable(_\w+)?$/.exec(child.name);
      if (match === null) return [];
      const kind = match[2] === undefined ? "corrected" : "uncorrected";
      return [{ kind, scope, location: `${match[1] ?? ""}${match[3] ?? ""}`, count: counter(child.text) }];
    }),
  );
}

const counter = (text: string | null): Cell<number> => quantityWithin(text, [""], 0, Number.MAX_SAFE_INTEGER);

/** `<remapped_rows>N/A</remapped_rows>` stands for all that would be below it. */
function remapFlag(gpu: SmiElement, name: string): Cell<boolean> {
  const rows = descend(gpu, "remapped_rows");
  if (rows === null) return absent(null);
  return rows.children.length === 0 ? absent(rows.text) : flag(textAt(rows, name));
}

/** A "no" beside a value that could not be read is no "no" for both. */
function anyTrue(cells: readonly Cell<boolean>[]): Cell<boolean> {
  return cells.find((cell) => cell.value === true) ?? cells.find(isUnreadable) ?? firstKnown(cells);
}

const noRecovery = /^(?:none|no(?: recovery)? action|not (?:required|needed))\b/i;

function recoveryAction(text: string | null): string | null {
  if (text === null || text === "" || noRecovery.test(text)) return null;
  return absent(text).absence === "not_applicable" || isErrorText(text) ? null : text;
}

function tellsRecovery(text: string | null): boolean {
  return text !== null && (noRecovery.test(text) || recoveryAction(text) !== null);
}

/** Drivers 525 to 555 say in two flags what later ones say in `gpu_recovery_action`. */
function resetStatus(gpu: SmiElement): string | null {
  if (flag(textAt(gpu, "gpu_reset_status", "reset_required")).value === true) return "Reset";
  const drain = flag(textAt(gpu, "gpu_reset_status", "drain_and_reset_recommended"));
  return drain.value === true ? "Drain and Reset" : null;
}

function migDevice(device: SmiElement): MigDevice {
  const at = (...path: string[]) => textAt(device, ...path);
  return {
    index: at("index") ?? "",
    gpuInstance: at("gpu_instance_id") ?? "",
    memoryUsedBytes: bytes(at("fb_memory_usage", "used")),
    memoryTotalBytes: bytes(at("fb_memory_usage", "total")),
    uncorrectedErrors: counter(at("ecc_error_count", "volatile_count", "sram_uncorrectable")),
  };
}
