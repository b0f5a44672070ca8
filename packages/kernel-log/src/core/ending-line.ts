import { busKey } from "@ringrift/probes-gpu/internal";
import { hostEndings } from "./host-rules/endings.ts";

const operatorShape = /^ringrift: cleared (\S+)/;
const driverLoadShape = /^NVRM: loading NVIDIA UNIX/;

/** `ringrift: cleared 0000:3b:00.0` (or `all`), as an operator writes it to /dev/kmsg after a repair; else null. */
export function clearedSubject(message: string): string | null {
  const subject = operatorShape.exec(message)?.[1];
  return subject === undefined ? null : busKey(subject);
}

/** True for the line of a driver that is loaded, which resets every GPU. */
export function isDriverLoad(message: string): boolean {
  return driverLoadShape.test(message);
}

/** True for the first line of a driver that is being loaded. It tries each GPU anew. */
export function beginsDriverLoad(message: string): boolean {
  return message.startsWith("nvidia-nvlink: Nvlink Core is being initialized");
}

/** The kernel's own words that a fault is over. The first group is its subject; without one, all of the kinds end. */
const endings: readonly (readonly [RegExp, ...(readonly string[])])[] = [
  ...hostEndings,
  [
    /^amdgpu ([0-9a-f:.]+): .*(?:GPU reset\(\d+\) succeeded|[Rr]ing \S+ reset succeeded)/,
    "gpu_hang",
    "gpu_hardware",
  ],
  [/^(?:habanalabs|accel) \S+: Successfully finished resetting the (\S+) device/, "gpu_hardware"],
  // Somebody gives the GPUs to virtual machines, and wants it so.
  [/^(?:vfio[-_]pci\b|NVRM: GPU \S+ is already bound to (?:\S*vfio|pci-stub))/, "gpu_taken"],
  [/^NVRM: Continuing with GPU removal for device (\S+)/, "gpu_held"],
  [/^nvidia-uvm: Loaded the UVM driver/, "gpu_module"],
];

/** What a message says is over: kinds of faults, and the thing that had them, or null for any. */
export function endedFaults(
  message: string,
): { readonly kinds: readonly string[]; readonly subject: string | null } | null {
  for (const [shape, ...kinds] of endings) {
    const match = shape.exec(message);
    if (match !== null) return { kinds, subject: match[1] ?? null };
  }
  return null;
}
