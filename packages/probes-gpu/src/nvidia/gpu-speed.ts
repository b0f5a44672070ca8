// core: pure

import type { NamedGpu } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import type { GpuFacts } from "./gpu-facts.ts";
import { hasOwnLink, isFixed, isMobile, isSuperchip } from "./gpu-model.ts";
import { quantity } from "./smi-value.ts";

/** Utilisation from which a narrow link costs something. */
const busyRatio = 0.1;
/** Utilisation above which a GPU that computes saves no power. */
const loadedRatio = 0.5;
/** One that only draws a screen is half busy with little work, and saves power. */
const loadedRatioDrawing = 0.8;
/**
 * A third of the highest clock is below the base clock of any model, which all GPUs keep at their
 * power limit.
 */
const slowClockRatio = 1 / 3;
/** Under load GPUs are in the states P0 to P3. */
const savingState = 5;
const fullLoadRatio = 0.9;
/** At its power limit a GPU draws nearly all of it, and keeps more than this of its clock. */
const starvedRatio = 0.5;
/** No real slot has so many lanes. The ports of virtual machines say so. */
const madeUpWidth = 32;

/** Whether the GPU has so much to do that it should run at full speed. */
function isLoaded({ utilization, processes }: GpuFacts): boolean {
  const draws = processes?.some(({ type }) => type.includes("G")) === true;
  const computes = processes?.some(({ type }) => type === "C" || type.startsWith("M")) === true;
  return (utilization.value ?? 0) > (draws && !computes ? loadedRatioDrawing : loadedRatio);
}

/**
 * How many lanes are in use, where GPU and slot both have more; null elsewhere, and when unknown.
 */
export function missingLanes(facts: GpuFacts, slotWidth: number | null): string | null {
  const { linkWidth, linkWidthMax } = facts;
  if (linkWidth.value === null || linkWidthMax.value === null || hasOwnLink(facts)) return null;
  // One lane only controls it: its data take the NVLink to the processor.
  if (isSuperchip(facts) && linkWidth.value === 1) return null;
  const possible = Math.min(linkWidthMax.value, slotWidth ?? linkWidthMax.value);
  return linkWidth.value < possible ? `${linkWidth.value} of ${possible} PCIe lanes` : null;
}

/** Idle GPUs save power with fewer lanes and a lower generation, so both count only under load. */
export function linkSpeedFaults(
  facts: GpuFacts,
  slotWidth: number | null,
  { subject, name }: NamedGpu,
): Fault[] {
  if ((facts.utilization.value ?? 0) < busyRatio || hasOwnLink(facts)) return [];
  const { linkGeneration, linkGenerationMax } = facts;
  const missing = missingLanes(facts, slotWidth);
  const more = isFixed(facts)
    ? {
        remedy: [
          advise.drain(),
          advise.reboot(),
          advise.note("If the link is still degraded, have the GPU inspected."),
        ],
      }
    : {};
  const faults: Fault[] = [];
  // A x8 slot is a choice, not a fault, so without the slot's width nothing is proven.
  if (missing !== null && slotWidth !== null && slotWidth !== madeUpWidth)
    faults.push(
      createFault("gpu_pcie_lanes_missing", subject, `${name} is using ${missing} under load`, more),
    );
  if (
    isLoaded(facts) &&
    linkGeneration.value !== null &&
    linkGenerationMax.value !== null &&
    linkGeneration.value < linkGenerationMax.value
  ) {
    const summary = `${name} is at PCIe generation ${linkGeneration.value} of ${linkGenerationMax.value} under load`;
    faults.push(createFault("gpu_pcie_slow", subject, summary, more));
  }
  return faults;
}

/** A GPU that does not leave its power-saving state, or whose clocks are locked. Slow by an operator's settings is no fault. */
export function clockFaults(facts: GpuFacts, { subject, name }: NamedGpu): Fault[] {
  if (!isLoaded(facts) || isMobile(facts) || loweredPowerLimit(facts) !== null) return [];
  const { smClockHertz, memoryClockHertz, slowdowns, safety } = facts;
  const isSet = slowdowns.applications_clocks_setting.value === true;
  const set = isSet ? (safety.get("applications_clocks/graphics_clock")?.text ?? null) : null;
  const wanted = quantity(set, ["MHz"]).value ?? readingOf(facts, "gpu_sm_clock_max_hertz");
  const slow = (
    [
      ["SM", smClockHertz.value, wanted],
      ["memory", memoryClockHertz.value, readingOf(facts, "gpu_memory_clock_max_hertz")],
    ] as const
  ).flatMap(([clock, now, max]) =>
    now === null || max === null || now >= max * slowClockRatio
      ? []
      : [
          `${name} has a low ${clock} clock under load: ${Math.round(now / 1e6)} of ${Math.round(max / 1e6)} MHz`,
        ],
  );
  const state = readingOf(facts, "gpu_performance_state");
  if (state !== null && state >= savingState)
    slow.push(`${name} is stuck in power-saving state P${state} under load`);
  const remedy = [
    advise.task(
      "Check for locked clocks (`nvidia-smi -q -d CLOCK`, `nvidia-smi -rgc`).",
      "nvidia-smi -q -d CLOCK",
    ),
    advise.note("If there are none, drain the node and reset the GPU."),
  ];
  return slow.map((summary) => createFault("gpu_slowed", subject, summary, { remedy }));
}

/** The driver holds it at its power limit, though it draws far less. A superchip shares a second limit with its processor. */
function isStarved(facts: GpuFacts): boolean {
  const { utilization, slowdowns, powerWatts, powerLimitWatts, smClockHertz } = facts;
  if (slowdowns.sw_power_cap.value !== true || isSuperchip(facts) || hasOwnLink(facts)) return false;
  const isFarBelow = (now: number | null, max: number | null): boolean =>
    now !== null && max !== null && now < max * starvedRatio;
  return (
    (utilization.value ?? 0) >= fullLoadRatio &&
    slowdowns.applications_clocks_setting.value !== true &&
    isFarBelow(powerWatts.value, powerLimitWatts.value) &&
    isFarBelow(smClockHertz.value, readingOf(facts, "gpu_sm_clock_max_hertz"))
  );
}

/** GPUs of a host that all get too little power. Where only some do, they are odd beside the others. */
export function powerFaults(
  facts: GpuFacts,
  alike: readonly GpuFacts[],
  { subject, name }: NamedGpu,
): Fault[] {
  if (!isStarved(facts) || !alike.filter(isLoaded).every(isStarved)) return [];
  const [now, limit] = [facts.powerWatts, facts.powerLimitWatts].map(({ value }) => Math.round(value ?? 0));
  return [createFault("gpu_slowed", subject, `${name} is power-throttled at only ${now} of ${limit} W`)];
}

function readingOf({ readings }: GpuFacts, wanted: string): number | null {
  return readings.find(({ name }) => name === wanted)?.cell.value ?? null;
}

/** A busy GPU runs at its power limit. That is worth a word only where somebody lowered the limit. */
export function loweredPowerLimit(facts: GpuFacts): string | null {
  const usual = readingOf(facts, "gpu_power_limit_default_watts");
  const limit = facts.powerLimitWatts.value;
  if (facts.slowdowns.sw_power_cap.value !== true || limit === null || usual === null) return null;
  if (limit >= usual * 0.98) return null;
  return `throttled by a ${Math.round(limit)} W power limit (default: ${Math.round(usual)} W)`;
}
