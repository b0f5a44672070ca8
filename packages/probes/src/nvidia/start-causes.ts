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
      "A reboot does not help. Install a driver that supports the GPU: the open kernel modules and drivers after 580 need Turing or newer. To go on without the GPU, run `ringrift accept NODE`.",
    drainAdvice: "keep_drained",
  },
  // The driver says "not supported" also where it cannot read the chip.
  unlikeItsTwin: {
    summary: "The driver takes GPUs of this model, but not this one (%)",
    advice:
      "The GPU is broken, not the driver. Drain the node and switch it off and on. If it stays so, have the GPU replaced.",
    drainAdvice: "drain",
  },
  needsOpenModules: {
    summary: "This GPU needs NVIDIA's open kernel modules (%)",
    advice: "A reboot does not help. Install the open kernel modules in place of the proprietary ones.",
  },
  twoVersions: {
    summary: "The NVIDIA libraries of the node do not fit its driver",
    advice:
      "Drain the node, then reboot it: the driver was updated. If it stays so, two versions are installed: give all NVIDIA packages the same one, and renew the initramfs.",
    drainAdvice: "drain",
  },
  power: {
    summary: "A power cable of this GPU is not plugged in (%)",
    advice: "Drain the node and switch it off. Then plug in all power cables of the GPU, or reseat them.",
    drainAdvice: "drain",
  },
  interrupts: {
    summary: "The interrupts of this GPU do not reach its driver (%)",
    advice:
      "Turn on MSI and interrupt remapping in the BIOS or the hypervisor, and remove pci=nomsi from the kernel's command line. Then reboot the node.",
  },
} as const satisfies Readonly<Record<string, StartCause>>;

export function startFault({ summary, advice, drainAdvice }: StartCause, busId: string): Fault {
  return createFault("gpu_driver_failed", `gpu:${busId}`, summary.replace("%", busId), {
    action: advice,
    drainAdvice,
  });
}
