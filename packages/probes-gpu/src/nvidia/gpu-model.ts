// core: pure
import type { GpuFacts } from "./gpu-facts.ts";

/** Stands for the bus id of a GPU that is on no bus. */
export const integratedBusId = "integrated";

type Model = Pick<GpuFacts, "name" | "busId">;

/** Part of the main chip, as in a Jetson: it uses the memory of its host, and its driver measures little. */
function isIntegrated({ name, busId }: Model): boolean {
  return busId === integratedBusId || /\(nvgpu\)|\b(?:GB10|Thor)\b/i.test(name);
}

/** A virtual machine that was given a part of a GPU. */
export function isGuest(virtualization: string | null): boolean {
  return virtualization !== null && /^vgpu/i.test(virtualization);
}

/** A laptop's GPU: on battery, and by the maker's power plan, it runs slower than it could. */
export function isMobile({ name }: Model): boolean {
  return /\b(?:laptop|mobile|max-q)\b(?! workstation)|\bMX\d{3}\b|\b\d{3,4}M\b/i.test(name);
}

/** Whether its maker chose the width and speed of its PCIe link, so that less than it could be is no fault. */
export function hasOwnLink(model: Model): boolean {
  return isIntegrated(model) || isMobile(model);
}

/** On one board with its processor, which it reaches by NVLink. The switches of its fabric are elsewhere in the rack. */
export function isSuperchip({ name }: Pick<Model, "name">): boolean {
  return /\bG[BH][2-9]00\b/i.test(name);
}

/** Screwed onto a board that joins its GPUs by NVLink. */
export function isModule(name: string): boolean {
  return /\bSXM\d?\b|\bHBM3|\bG[BH]\d|\b[BH](?:20|[2-9]00)\b/i.test(name) && !/\b(?:PCIe|NVL)\b/i.test(name);
}

/** Soldered or screwed onto its board, so that nobody reseats it as a card. */
export function isFixed(model: Model): boolean {
  return hasOwnLink(model) || isModule(model.name);
}

/** Whether the driver has no value at all for this GPU. One that says why it failed to read a value is another matter. */
export function isWithoutValues(gpu: GpuFacts): boolean {
  const cells = [gpu.temperatures.gpu, gpu.memoryTotalBytes, gpu.utilization];
  return (
    isIntegrated(gpu) &&
    gpu.fault === null &&
    cells.every(({ absence }) => absence === "not_applicable") &&
    [...gpu.safety.values()].every(({ absence }) => absence !== "unknown")
  );
}
