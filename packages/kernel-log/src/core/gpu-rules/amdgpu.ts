import { advise } from "@ringrift/protocol/internal";
import { day, type FaultRule, hour, minute } from "../fault-rule.ts";
import { amd, amdUnnamed } from "./line-starts.ts";

const anyGpu = `(?:${amd}|${amdUnnamed}).*`;
const reboot = [advise.drain(), advise.reboot(), advise.note("If the fault recurs, have the GPU inspected.")];

/** AMD's driver, with its part for computing (kfd). */
export const amdgpuRules: readonly FaultRule[] = [
  {
    name: "gpu_driver",
    kind: "gpu_driver_failed",
    part: "gpu",
    summary: "The GPU driver failed to initialize (%)",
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
    summary: "A GPU is unavailable for compute",
    shapes: [/^kfd kfd: .*skipped device \w+:\w+, PCI rejects atomics/],
    words: () => ({ summary: "A GPU is unavailable for compute: its slot does not support PCIe atomics" }),
    severity: "warning",
    remedy: [
      advise.service("Move the GPU to a CPU-attached slot."),
      advise.note("In a virtual machine, enable PCIe atomics."),
    ],
    windowSeconds: day,
  },
  {
    name: "gpu_worn",
    kind: "gpu_broken",
    part: "gpu",
    summary: "GPU % exceeded the driver's bad memory page threshold",
    shapes: [
      new RegExp(`${amd}.*(?:RAS records:\\d+ exceed threshold|Saved bad pages \\d+ reaches threshold)`),
      new RegExp(`${amd}.*RAS records:\\d+ exceeds (90)% of threshold`),
    ],
    words: ([, nearly]) =>
      nearly === undefined
        ? {}
        : {
            summary: "GPU % is approaching the driver's bad memory page threshold",
            severity: "warning",
            remedy: [advise.task("Plan to replace the GPU. Running jobs can continue.")],
          },
    windowSeconds: 7 * day,
  },
  {
    name: "gpu_hardware",
    kind: "gpu_needs_reset",
    part: "gpu",
    summary: "GPU % had an uncorrectable error",
    shapes: [
      new RegExp(
        `${amd}.*(?:\\buncorrectable hardware error\\(|\\b[1-9]\\d* (?:new )?uncorrectable hardware errors? detected in (?!total)|RAS poison consumption|poison is consumed by client|XGMI PCS \\w*Err)`,
      ),
    ],
    remedy: reboot,
    windowSeconds: day,
  },
  {
    name: "gpu_hardware",
    kind: "gpu_needs_reset",
    part: "gpu",
    summary: "A GPU failed to recover",
    shapes: [
      new RegExp(
        `${anyGpu}(?:GPU (?:reset\\(\\d+\\) failed|mode1 reset failed|Recovery Failed|reset end with ret = -)|ASIC reset failed|resume of IP block <\\w+> failed|amdgpu_device_ip_resume failed|PCIe error recovery failed)`,
      ),
    ],
    words: () => ({ summary: "A GPU failed to recover after a reset or suspend (%)" }),
    remedy: reboot,
    windowSeconds: day,
  },
  {
    name: "gpu_hardware",
    kind: "gpu_needs_reset",
    part: "gpu",
    summary: "GPU hang detected",
    shapes: [new RegExp(`${amd}.*(?:GPU recovery disabled|SMU is in hanged state)`)],
    words: () => ({ summary: "GPU % is hung and the driver is not resetting it" }),
    remedy: reboot,
    windowSeconds: day,
  },
  {
    name: "gpu_hang",
    kind: "gpu_error",
    part: "gpu",
    summary: "GPU hang detected",
    shapes: [
      new RegExp(
        `${anyGpu}(?:ring \\S+ timeout, signaled|GPU reset begin!|MES failed to respon|MES might be in unrecoverable state|qcm fence wait loop timeout|cp might be in an unrecoverable state|SMU: I'm not done with your previous command)`,
      ),
      /^qcm fence wait loop timeout/,
    ],
    words: () => ({ summary: "GPU hang detected (%)" }),
    remedy: [
      advise.task("The driver usually resets the GPU. If the scheduler has ended the job, resubmit it."),
      advise.note("If the GPU does not recover, drain the node and reboot it."),
    ],
    windowSeconds: day,
  },
  {
    name: "gpu_restarted",
    kind: "gpu_error",
    part: "gpu",
    summary: "The driver reset GPU %, terminating its processes",
    shapes: [new RegExp(`${amd}.*GPU reset succeeded, trying to resume`)],
    windowSeconds: 10 * minute,
  },
  {
    name: "gpu_heat",
    kind: "gpu_overheating",
    part: "gpu",
    summary: "GPU % is thermally throttled",
    shapes: [
      new RegExp(`${amd}.*GPU (over temperature range|HW Critical Temperature Fault)`),
      // PPT alone is the power limit, which a busy GPU reaches.
      new RegExp(`${amd}.*expect performance decrease\\. (?!PPT\\.)`),
    ],
    words: ([, limit]) =>
      limit === undefined
        ? { severity: "warning" }
        : { summary: "GPU % reached a critical temperature; the node is shutting down" },
    windowSeconds: 10 * minute,
  },
  {
    name: "gpu_corrected",
    kind: "gpu_error",
    part: "gpu",
    summary: "GPU % has a high rate of correctable hardware errors",
    // Lines without `new` have the sum since the start.
    shapes: [new RegExp(`${amd}.* new correctable hardware errors detected in `)],
    events: / (\d+) new correctable/,
    needed: 10_000,
    remedy: [advise.task("Have the GPU inspected after the job finishes.")],
    windowSeconds: hour,
  },
  {
    name: "gpu_page_fault",
    kind: "gpu_program_error",
    part: "gpu",
    summary: "An application caused a page fault on GPU %",
    shapes: [new RegExp(`${amd}.*(?:\\[(?:gfx|mm)hub\\d*\\] (?:\\S+ )?page fault|GPU fault detected)`)],
    windowSeconds: 10 * minute,
  },
];
