// core: pure
import { descend } from "./smi-document.ts";
import type { SmiElement } from "./smi-elements.ts";
import { type Absence, absent, isErrorText, isFailedRead, isNvmlError } from "./smi-value.ts";

/** One cell that says whether a GPU is safe and fast. */
interface SafetyValue {
  /** What it belongs to, for people. */
  readonly part: string;
  /** What nvidia-smi wrote. */
  readonly text: string;
  /** Null where it is a value. */
  readonly absence: Absence | null;
}

/** The cells by the place where nvidia-smi writes them: `remapped_rows/remapped_row_failure`. */
export type SafetyValues = ReadonlyMap<string, SafetyValue>;

interface Part {
  readonly element: string;
  readonly name: string;
  /** Its cells hold numbers, yes or no. Elsewhere the driver may write any word. */
  readonly isStrict?: boolean;
}

const parts: readonly Part[] = [
  { element: "temperature", name: "temperature", isStrict: true },
  { element: "fb_memory_usage", name: "memory", isStrict: true },
  { element: "utilization", name: "utilisation", isStrict: true },
  { element: "ecc_mode", name: "ECC mode" },
  { element: "ecc_errors", name: "ECC errors", isStrict: true },
  { element: "retired_pages", name: "retired pages", isStrict: true },
  { element: "remapped_rows", name: "remapped rows", isStrict: true },
  { element: "clocks_event_reasons", name: "throttle reasons", isStrict: true },
  { element: "clocks_throttle_reasons", name: "throttle reasons", isStrict: true },
  { element: "performance_state", name: "performance state" },
  { element: "clocks", name: "clocks" },
  { element: "max_clocks", name: "maximum clocks" },
  { element: "applications_clocks", name: "application clocks" },
  { element: "gpu_power_readings", name: "power" },
  { element: "power_readings", name: "power" },
  { element: "pci/pci_gpu_link_info", name: "PCIe link" },
  { element: "bar1_memory_usage", name: "BAR1 memory" },
  { element: "mig_mode", name: "MIG mode" },
  { element: "mig_devices", name: "MIG devices" },
  { element: "compute_mode", name: "compute mode" },
  { element: "gpu_recovery_action", name: "recovery action" },
  { element: "gpu_reset_status", name: "recovery action" },
  { element: "fabric", name: "NVLink fabric" },
  { element: "uuid", name: "UUID" },
];

/** The elements within those parts whose meaning is known. Each driver release adds others. */
const knownElements = [
  "gpu_temp|gpu_temp_tlimit|gpu_temp_(?:max|slow|max_gpu|max_mem)(?:_tlimit)?_threshold|memory_temp",
  "total|reserved|used|free|(?:gpu|memory|encoder|decoder)_util",
  "(?:current|pending)_(?:ecc|mig)|volatile|aggregate|(?:single|double)_bit",
  "[sd]ram_(?:un)?correctable(?:_parity|_secded)?|sram_threshold_exceeded",
  "(?:channel|tpc)_repair_pending|unrepairable_memory|retired_count|pending_(?:retirement|blacklist)",
  "remapped_row_(?:corr|unc|pending|failure)|row_remapper_histogram(?:_(?:max|high|partial|low|none))?",
  "clocks_(?:event|throttle)_reason_(?:gpu_idle|sw_power_cap|sync_boost|(?:applications|display)_clocks_setting)",
  "clocks_(?:event|throttle)_reason_(?:hw|hw_thermal|hw_power_brake|sw_thermal)_slowdown",
  "(?:graphics|sm|mem|video)_clock|power_state|(?:average_|instant_)?power_draw",
  "(?:current_|enforced_|default_|min_|max_)?power_limit|(?:max|current)_link_(?:gen|width)",
  "reset_required|drain_and_reset_recommended",
];
const knownPlace = new RegExp(`/(?:${knownElements.join("|")})$|^fabric/(?:state|status|health/summary)$`);

/** The cells that show whether a GPU is safe and fast. Other cells count only if they hold an NVML error. */
export function safetyValues(gpu: SmiElement): SafetyValues {
  const values = new Map<string, SafetyValue>();
  const add = (element: SmiElement, place: string, part: Part): void => {
    const { text, children } = element;
    if (children.length === 0) {
      if (place === part.element || knownPlace.test(place))
        values.set(place, { part: part.name, text, absence: absenceIn(text, part) });
      else if (isNvmlError(text)) values.set(place, { part: part.name, text, absence: "unknown" });
    }
    const isList = element.name === "mig_devices";
    children.forEach((child, index) => {
      add(child, `${place}/${isList ? index : child.name}`, part);
    });
  };
  for (const part of parts) {
    const element = descend(gpu, ...part.element.split("/"));
    if (element !== null) add(element, part.element, part);
  }
  // The status of a fabric that is set up is an error code, and so a value.
  const status = values.get("fabric/status");
  if (status?.text === "Unknown Error" && values.get("fabric/state")?.text === "Completed")
    values.set("fabric/status", { ...status, absence: null });
  return values;
}

function absenceIn(text: string, { isStrict = false }: Part): Absence | null {
  const { absence } = absent(text);
  if (absence === "not_applicable") return absence;
  const isValue = isStrict ? !isFailedRead(text) : text !== "" && !isErrorText(text);
  return isValue ? null : "unknown";
}
