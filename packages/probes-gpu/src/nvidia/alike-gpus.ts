// core: pure

import { nameGpu } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import type { GpuFacts } from "./gpu-facts.ts";
import type { Absence } from "./smi-value.ts";

interface Setting {
  /** As in "GPU 3 has …". */
  readonly name: string;
  /** Where it stands, in every version. */
  readonly places: readonly string[];
  /** Only less than the others have is a fault, and not where the slot has no more. */
  readonly isWidth?: boolean;
}

/** What GPUs of one model and one host have in common. One that differs slows down the jobs that use them all. */
const settings: readonly Setting[] = [
  {
    name: "a power limit of",
    places: [
      "gpu_power_readings/current_power_limit",
      "gpu_power_readings/gpu_ceiling_power_limit/current_power_limit",
      "power_readings/enforced_power_limit",
      "power_readings/power_limit",
    ],
  },
  { name: "ECC", places: ["ecc_mode/current_ecc"] },
  { name: "a memory size of", places: ["fb_memory_usage/total"] },
  { name: "a BAR1 size of", places: ["bar1_memory_usage/total"] },
  { name: "compute mode", places: ["compute_mode"] },
  { name: "a maximum SM clock of", places: ["max_clocks/sm_clock"] },
  { name: "a maximum memory clock of", places: ["max_clocks/mem_clock"] },
  { name: "an application clock of", places: ["applications_clocks/graphics_clock"] },
  { name: "a maximum PCIe width of", places: ["pci/pci_gpu_link_info/link_widths/max_link_width"] },
  { name: "a maximum PCIe generation of", places: ["pci/pci_gpu_link_info/pcie_gen/max_link_gen"] },
  {
    name: "a PCIe width of",
    places: ["pci/pci_gpu_link_info/link_widths/current_link_width"],
    isWidth: true,
  },
];

/** The memory that a driver counts may differ by a few MiB. */
const sameRatio = 0.01;

/** GPUs that should be like this one: of the same model, and divided and shared out in the same way. */
export function alikeGpus(gpu: GpuFacts, all: readonly GpuFacts[]): readonly GpuFacts[] {
  return all.filter(
    (other) =>
      other !== gpu &&
      other.name === gpu.name &&
      other.fault === null &&
      other.migEnabled === gpu.migEnabled &&
      other.virtualization === gpu.virtualization,
  );
}

/** Settings in which the GPU differs from more than half of the GPUs of its model. */
export function differences(
  gpu: GpuFacts,
  alike: readonly GpuFacts[],
  slotWidth: number | null,
  { notApplicable }: LackingParts,
): Fault[] {
  const { subject, name: gpuName } = nameGpu(gpu);
  const summary = `${gpuName} does not report ${notApplicable.join(", ")}, unlike its peers`;
  const lacking =
    notApplicable.length === 0 ? [] : [createFault("gpu_differs", subject, summary, { severity: "info" })];
  const different = settings.flatMap(({ name, places, isWidth = false }) => {
    const own = settingOf(gpu, places);
    const usual = usualText([gpu, ...alike].map((each) => settingOf(each, places)));
    if (own === null || usual === null || isSame(own, usual)) return [];
    if (isWidth && (numberIn(own) >= numberIn(usual) || (slotWidth !== null && numberIn(own) >= slotWidth)))
      return [];
    return [createFault("gpu_differs", subject, `${gpuName} has ${name} ${own} (peers: ${usual})`)];
  });
  return [...different, ...lacking];
}

/** Parts of the GPU without a value, where more than half of the GPUs of its model have one. */
export interface LackingParts {
  /** Nothing stands there, so it was not read. */
  readonly unread: readonly string[];
  /** The driver says that the GPU has no such thing. */
  readonly notApplicable: readonly string[];
}

export function lackingParts(gpu: GpuFacts, alike: readonly GpuFacts[]): LackingParts {
  const unread = new Set<string>();
  const notApplicable = new Set<string>();
  // What more than half of them have, one of the first few has too.
  for (const { safety } of alike.slice(0, Math.floor(alike.length / 2) + 1)) {
    safety.forEach(({ part, absence }, place) => {
      if (absence !== null || gpu.safety.get(place)?.absence === null) return;
      const own = absenceAt(gpu, place);
      if (own === "unknown" || place.startsWith("mig_devices/")) return;
      const known = alike.filter((other) => other.safety.get(place)?.absence === null);
      if (known.length * 2 > alike.length + 1) (own === "not_applicable" ? notApplicable : unread).add(part);
    });
  }
  return { unread: [...unread], notApplicable: [...notApplicable] };
}

/** Why the GPU has no value there; null where it has one. A word such as `N/A` may stand for all that would be below it. */
function absenceAt({ safety }: GpuFacts, place: string): Absence | "missing" | null {
  for (let end = place.length; end > 0; end = place.lastIndexOf("/", end - 1)) {
    const value = safety.get(place.slice(0, end));
    if (value !== undefined) return value.absence;
  }
  return "missing";
}

function settingOf({ safety }: GpuFacts, places: readonly string[]): string | null {
  for (const place of places) {
    const value = safety.get(place);
    if (value?.absence === null) return value.text;
  }
  return null;
}

/** What more than half of them say; null where they do not agree. */
function usualText(texts: readonly (string | null)[]): string | null {
  return (
    texts.find(
      (text) =>
        text !== null &&
        texts.filter((other) => other !== null && isSame(text, other)).length * 2 > texts.length,
    ) ?? null
  );
}

function isSame(a: string, b: string): boolean {
  if (a === b) return true;
  const [first, second] = [numberIn(a), numberIn(b)];
  return Math.abs(first - second) <= sameRatio * Math.max(first, second);
}

/** NaN where the text begins with no number. */
function numberIn(text: string): number {
  return Number.parseFloat(text);
}
