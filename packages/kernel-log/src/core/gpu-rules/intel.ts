import { advise } from "@ringrift/protocol/internal";
import { day, type FaultRule, minute } from "../fault-rule.ts";
import { bus } from "./line-starts.ts";

/** Intel's GPUs and Gaudi. Their drivers reset a card by themselves, so only a reset that failed needs a person. */
export const intelRules: readonly FaultRule[] = [
  {
    name: "gpu_hardware",
    kind: "gpu_needs_reset",
    part: "gpu",
    summary: "An accelerator failed to recover",
    shapes: [
      new RegExp(`^(?:habanalabs|accel) \\S+: ${bus} Failed to reset! Device is NOT usable`),
      new RegExp(`^(?:habanalabs|accel) \\S+: ${bus} .*, stopping hard reset`),
      new RegExp(`^xe ${bus}: .*Xe has declared device \\S+ as wedged`),
    ],
    words: ([busId]) => ({
      summary: "Accelerator % failed to recover after a reset",
      // This one is part of the processor, and serves the screen.
      ...(busId === "0000:00:02.0" ? { severity: "warning" } : {}),
    }),
    remedy: [advise.drain(), advise.reboot(), advise.note("If the fault recurs, have the card inspected.")],
    windowSeconds: day,
  },
  {
    name: "gpu_hang",
    kind: "gpu_error",
    part: "gpu",
    summary: "GPU hang detected",
    shapes: [new RegExp(`^(?:i915 ${bus}: )?\\[drm\\] GPU HANG: `)],
    words: () => ({ summary: "An Intel GPU hung and is being reset by the driver (%)" }),
    windowSeconds: 10 * minute,
  },
];
