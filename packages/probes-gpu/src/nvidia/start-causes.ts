// core: pure
import { createFault, type Fault } from "@ringrift/protocol";

/** Why a driver cannot use a GPU, where a reboot alone may not help. Every check says it in these words. */
export interface StartCause {
  /** `%` stands for the bus id. Where that is not known, its brackets are left out. */
  readonly summary: string;
  readonly advice: string;
  readonly drainAdvice?: Fault["drainAdvice"];
}

export const startCauses = {
  unsupported: {
    summary: "The loaded driver does not support this GPU (%)",
    advice:
      "Rebooting will not help. Install a driver that supports the GPU: the open kernel modules and drivers after 580 require Turing or newer. To continue without the GPU, run `ringrift accept NODE`.",
    drainAdvice: "keep_drained",
  },
  // The driver says "not supported" also where it cannot read the chip.
  unlikeItsTwin: {
    summary: "The driver supports this GPU model but rejected this unit (%)",
    advice:
      "This indicates a faulty GPU rather than a driver problem. Drain the node and power-cycle it. If the fault persists, replace the GPU.",
    drainAdvice: "drain",
  },
  needsOpenModules: {
    summary: "This GPU requires the NVIDIA open kernel modules (%)",
    advice: "Rebooting will not help. Replace the proprietary kernel modules with the open ones.",
  },
  twoVersions: {
    summary: "NVIDIA driver/library version mismatch",
    advice:
      "Drain the node, then reboot it to load the updated driver. If the fault persists, two versions are installed: align all NVIDIA packages on one version, and rebuild the initramfs.",
    drainAdvice: "drain",
  },
  power: {
    summary: "A GPU power cable is disconnected (%)",
    advice: "Drain the node and power it off. Then connect or reseat all GPU power cables.",
    drainAdvice: "drain",
  },
  interrupts: {
    summary: "GPU interrupts are not reaching the driver (%)",
    advice:
      "Enable MSI and interrupt remapping in the BIOS or the hypervisor, and remove pci=nomsi from the kernel command line. Then reboot the node.",
  },
} as const satisfies Readonly<Record<string, StartCause>>;

export function startFault({ summary, advice, drainAdvice }: StartCause, busId: string): Fault {
  return createFault("gpu_driver_failed", `gpu:${busId}`, summary.replace("%", busId), {
    action: advice,
    drainAdvice,
  });
}
