// core: pure

import { createFault, type Fault } from "@ringrift/protocol";
import { advise, type Remedy } from "@ringrift/protocol/internal";

/** Why a driver cannot use a GPU, where a reboot alone may not help. Every check says it in these words. */
export interface StartCause {
  /** `%` stands for the bus id. Where that is not known, its brackets are left out. */
  readonly summary: string;
  readonly remedy: Remedy;
}

export const startCauses = {
  unsupported: {
    summary: "The loaded driver does not support this GPU (%)",
    remedy: [
      advise.note("Rebooting will not help."),
      advise.service(
        "Install a driver that supports the GPU: the open kernel modules and drivers after 580 require Turing or newer.",
      ),
      { type: "accept", text: "To continue without the GPU, run `ringrift accept NODE`." },
    ],
  },
  // The driver says "not supported" also where it cannot read the chip.
  unlikeItsTwin: {
    summary: "The driver supports this GPU model but rejected this unit (%)",
    remedy: [
      advise.note("This indicates a faulty GPU rather than a driver problem."),
      advise.drain(),
      advise.service("Power-cycle the node."),
      advise.note("If the fault persists, replace the GPU."),
    ],
  },
  needsOpenModules: {
    summary: "This GPU requires the NVIDIA open kernel modules (%)",
    remedy: [
      advise.note("Rebooting will not help."),
      advise.service("Replace the proprietary kernel modules with the open ones."),
    ],
  },
  twoVersions: {
    summary: "NVIDIA driver/library version mismatch",
    remedy: [
      advise.drain(),
      { type: "reboot", text: "Reboot the node to load the updated driver." },
      advise.note(
        "If the fault persists, two versions are installed: align all NVIDIA packages on one version, and rebuild the initramfs.",
      ),
    ],
  },
  power: {
    summary: "A GPU power cable is disconnected (%)",
    remedy: [
      advise.drain(),
      advise.service("Power the node off. Then connect or reseat all GPU power cables."),
    ],
  },
  interrupts: {
    summary: "GPU interrupts are not reaching the driver (%)",
    remedy: [
      advise.service(
        "Enable MSI and interrupt remapping in the BIOS or the hypervisor, and remove pci=nomsi from the kernel command line. Then reboot the node.",
      ),
    ],
  },
} as const satisfies Readonly<Record<string, StartCause>>;

export function startFault({ summary, remedy }: StartCause, busId: string): Fault {
  return createFault("gpu_driver_failed", `gpu:${busId}`, summary.replace("%", busId), { remedy });
}
