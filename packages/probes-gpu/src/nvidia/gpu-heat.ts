// core: pure

import type { NamedGpu } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import type { GpuFacts, Temperatures } from "./gpu-facts.ts";
import { isMobile } from "./gpu-model.ts";
import type { Cell } from "./smi-value.ts";

/** Degrees below its slowdown limit at which a GPU is too warm. */
export const warmMarginCelsius = 5;
/** HBM slows down here; drivers that give only margins do not tell the limit. */
const memoryLimitCelsius = 95;
/** No GPU that gives only margins may be this hot, so the sensor of its margin is wrong. */
const alwaysHotCelsius = 95;
/** No GPU has a limit of heat near this. */
const coolCelsius = 60;

/** Heat by the GPU's own limits, and clocks that the hardware lowers. */
export function heatFaults(facts: GpuFacts, { subject, name }: NamedGpu): Fault[] {
  const { temperatures, slowdowns } = facts;
  const isActive = (reason: keyof typeof slowdowns): boolean => slowdowns[reason].value === true;
  const isHot = isActive("hw_thermal_slowdown");
  // Some drivers say that they cool a GPU that is cool and idle. A busy one may have heat that no sensor shows.
  const isCool =
    Math.max(temperatures.gpu.value ?? coolCelsius, temperatures.memory.value ?? 0) < coolCelsius;
  const isCooled = isActive("sw_thermal_slowdown") && !(isCool && isActive("gpu_idle"));
  const faults = temperatureFaults(temperatures, { subject, name });
  const isBraked = isActive("hw_power_brake_slowdown");
  if (isHot) {
    const severity = isActive("hw_slowdown") ? "critical" : "warning";
    const summary = `${name} is thermally throttled`;
    faults.push(createFault("gpu_overheating", subject, summary, { severity }));
  } else if (isCooled && !isMobile(facts)) {
    const summary = `${name} is thermally throttled by the driver`;
    faults.push(createFault("gpu_overheating", subject, summary, { severity: "warning" }));
  }
  // A laptop's GPU is made to run at its limit of heat, and is braked on battery.
  if (isMobile(facts)) return faults;
  if (isBraked)
    faults.push(createFault("gpu_slowed", subject, `${name} is throttled by the chassis power brake`));
  if (isActive("hw_slowdown") && !isHot && !isBraked)
    faults.push(createFault("gpu_slowed", subject, `${name} is throttled by a hardware slowdown`));
  return faults;
}

function temperatureFaults(temperatures: Temperatures, { subject, name }: NamedGpu): Fault[] {
  const { gpu, memory, memoryMax, slowdown } = temperatures;
  const toShutdown = margin(temperatures, "shutdown");
  const toSlowdown = margin(temperatures, "slowdown");
  const fault = (severity: "warning" | "critical", left: number, then: string): Fault => {
    const distance = left <= 0 ? "has reached" : `is ${degrees(Math.max(1, left))} below`;
    const summary =
      gpu.value === null
        ? `${name} ${distance} its ${then} threshold`
        : `${name} is at ${degrees(gpu.value)} (${then} threshold ${degrees(gpu.value + left)})`;
    return createFault("gpu_overheating", subject, summary, { severity });
  };
  const faults: Fault[] = [];
  if (toShutdown !== null && toShutdown <= 0) faults.push(fault("critical", toShutdown, "shutdown"));
  else if (toSlowdown !== null && toSlowdown < warmMarginCelsius)
    faults.push(fault(toSlowdown <= 0 ? "critical" : "warning", toSlowdown, "slowdown"));
  else if (gpu.value !== null && slowdown.value === null && gpu.value >= alwaysHotCelsius)
    faults.push(createFault("gpu_overheating", subject, `${name} is at ${degrees(gpu.value)}`));
  const memoryLimit = memoryMax.value ?? memoryLimitCelsius;
  if (memory.value !== null && memory.value >= memoryLimit) {
    const summary = `${name} has a memory temperature of ${degrees(memory.value)} (limit ${degrees(memoryLimit)})`;
    faults.push(createFault("gpu_overheating", subject, summary, { severity: "warning" }));
  }
  return faults;
}

/** Degrees left to one of the GPU's limits, by absolute limits or by T.Limit margins, whichever the driver gives. */
export function margin(temperatures: Temperatures, limit: "slowdown" | "shutdown"): number | null {
  const absolute = difference(temperatures[limit], temperatures.gpu);
  return absolute ?? difference(temperatures.limitMargin, temperatures[`${limit}Margin`]);
}

function degrees(celsius: number): string {
  return `${Math.round(celsius)} °C`;
}

/** Rounded, so that floating-point error cannot move a decimal temperature across a threshold. */
function difference(a: Cell<number>, b: Cell<number>): number | null {
  return a.value === null || b.value === null ? null : Number((a.value - b.value).toFixed(3));
}
