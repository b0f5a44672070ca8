import { day, type FaultRule, hour, minute } from "../fault-rule.ts";
import { amd, amdUnnamed } from "./line-starts.ts";

const anyGpu = `(?:${amd}|${amdUnnamed}).*`;
const reboot = "Drain the node and reboot it. If it happens again, have the GPU inspected.";

/** AMD's driver, with its part for computing (kfd). */
export const amdgpuRules: readonly FaultRule[] = [
  {
    name: "gpu_driver",
    kind: "gpu_driver_failed",
    part: "gpu",
    summary: "The GPU driver could not start (%)",
    shapes: [
      new RegExp(`${amd}.*Fatal error during GPU init`),
      new RegExp(`${anyGpu}[hs]w_init of IP block <\\w+> failed`),
      /^kfd kfd: .*device \w+:\w+ NOT added due to errors/,
    ],
    windowSeconds: day,
  },
  {
    name: "gpu_unsupported",
    kind: "gpu_driver_failed",
    part: "gpu",
    summary: "A GPU cannot compute",
    shapes: [/^kfd kfd: .*skipped device \w+:\w+, PCI rejects atomics/],
    words: () => ({ summary: "A GPU cannot compute, because its PCIe slot has no atomic operations" }),
    severity: "warning",
    advice: "Move the GPU to a slot of the processor. In a virtual machine, turn on PCIe atomics.",
    windowSeconds: day,
  },
  {
    name: "gpu_worn",
    kind: "gpu_broken",
    part: "gpu",
    summary: "GPU % has more bad memory pages than its driver allows",
    shapes: [
      new RegExp(`${amd}.*(?:RAS records:\\d+ exceed threshold|Saved bad pages \\d+ reaches threshold)`),
      new RegExp(`${amd}.*RAS records:\\d+ exceeds (90)% of threshold`),
    ],
    words: ([, nearly]) =>
      nearly === undefined
        ? {}
        : {
            summary: "GPU % has almost as many bad memory pages as its driver allows",
            severity: "warning",
            advice: "Plan to replace the GPU. Its jobs can run on.",
          },
    windowSeconds: 7 * day,
  },
  {
    name: "gpu_hardware",
    kind: "gpu_needs_reset",
    part: "gpu",
    summary: "GPU % had an error that was not corrected",
    shapes: [
      new RegExp(
        `${amd}.*(?:\\buncorrectable hardware error\\(|\\b[1-9]\\d* (?:new )?uncorrectable hardware errors? detected in (?!total)|RAS poison consumption|poison is consumed by client|XGMI PCS \\w*Err)`,
      ),
    ],
    advice: reboot,
    drainAdvice: "drain",
    windowSeconds: day,
  },
  {
    name: "gpu_hardware",
    kind: "gpu_needs_reset",
    part: "gpu",
    summary: "A GPU did not come back",
    shapes: [
      new RegExp(
        `${anyGpu}(?:GPU (?:reset\\(\\d+\\) failed|mode1 reset failed|Recovery Failed|reset end with ret = -)|ASIC reset failed|resume of IP block <\\w+> failed|amdgpu_device_ip_resume failed|PCIe error recovery failed)`,
      ),
    ],
    words: () => ({ summary: "A GPU did not come back after a reset or a sleep (%)" }),
    advice: reboot,
    drainAdvice: "drain",
    windowSeconds: day,
  },
  {
    name: "gpu_hardware",
    kind: "gpu_needs_reset",
    part: "gpu",
    summary: "A GPU hangs",
    shapes: [new RegExp(`${amd}.*(?:GPU recovery disabled|SMU is in hanged state)`)],
    words: () => ({ summary: "GPU % hangs, and its driver does not reset it" }),
    advice: reboot,
    drainAdvice: "drain",
    windowSeconds: day,
  },
  {
    name: "gpu_hang",
    kind: "gpu_error",
    part: "gpu",
    summary: "A GPU hangs",
    shapes: [
      new RegExp(
        `${anyGpu}(?:ring \\S+ timeout, signaled|GPU reset begin!|MES failed to respon|MES might be in unrecoverable state|qcm fence wait loop timeout|cp might be in an unrecoverable state|SMU: I'm not done with your previous command)`,
      ),
      /^qcm fence wait loop timeout/,
    ],
    words: () => ({ summary: "A GPU hangs (%)" }),
    advice:
      "Its driver usually resets it: start the job again. If the GPU does not come back, drain the node and reboot it.",
    windowSeconds: day,
  },
  {
    name: "gpu_restarted",
    kind: "gpu_error",
    part: "gpu",
    summary: "The driver has reset GPU %, which ended its programs",
    shapes: [new RegExp(`${amd}.*GPU reset succeeded, trying to resume`)],
    windowSeconds: 10 * minute,
  },
  {
    name: "gpu_heat",
    kind: "gpu_overheating",
    part: "gpu",
    summary: "GPU % is so hot that it slows down",
    shapes: [
      new RegExp(`${amd}.*GPU (over temperature range|HW Critical Temperature Fault)`),
      // PPT alone is the power limit, which a busy GPU reaches.
      new RegExp(`${amd}.*expect performance decrease\\. (?!PPT\\.)`),
    ],
    words: ([, limit]) =>
      limit === undefined ? { severity: "warning" } : { summary: "GPU % is so hot that the node shuts down" },
    windowSeconds: 10 * minute,
  },
  {
    name: "gpu_corrected",
    kind: "gpu_error",
    part: "gpu",
    summary: "GPU % has many hardware errors, all corrected",
    // Lines without `new` have the sum since the start.
    shapes: [new RegExp(`${amd}.* new correctable hardware errors detected in `)],
    events: / (\d+) new correctable/,
    needed: 10_000,
    advice: "Have the GPU inspected when its job ends.",
    windowSeconds: hour,
  },
  {
    name: "gpu_page_fault",
    kind: "gpu_program_error",
    part: "gpu",
    summary: "A program used memory of GPU % that is not its own",
    shapes: [new RegExp(`${amd}.*(?:\\[(?:gfx|mm)hub\\d*\\] (?:\\S+ )?page fault|GPU fault detected)`)],
    windowSeconds: 10 * minute,
  },
];
