import { day, type FaultRule, minute } from "./fault-rule.ts";
import type { KeptFault } from "./kernel-memory.ts";

const amd = "^amdgpu ([0-9a-f:.]+): (?:amdgpu: )?(?:\\{\\d+\\})?";
const gsp =
  ".*(?:NV_ERR_RESET_REQUIRED|NV_ERR_GPU_IS_LOST|GPU marked for reset|may need to be reset|(?:GSP RM|LibOS) heartbeat timed out|Timeout waiting for RPC from GSP|rpc(?:RecvPoll timedout|SendMessage failed))";

/** What drivers of GPUs write without the number of an error. */
export const gpuDriverRules: readonly FaultRule[] = [
  {
    name: "gpu_driver",
    kind: "gpu_driver_failed",
    part: "gpu",
    summary: "The GPU driver could not start (%)",
    shapes: [
      /^NVRM: (?:GPU )?([0-9a-f:.]*?):? ?(?:RmInitAdapter failed|rm_init_adapter\S* failed)/i,
      /^NVRM: BAR\d is 0M @ 0x0 \(PCI:([0-9a-f:.]+)\)/,
      new RegExp(`${amd}.*Fatal error during GPU init`),
      /^NVRM: (?:The NVIDIA (probe routine) failed|None of the NVIDIA devices were (initialized))/i,
    ],
    windowSeconds: day,
  },
  {
    // The driver runs, and has refused one program. Where the host's own libraries are the wrong ones, nvidia-smi fails too.
    name: "gpu_client",
    kind: "gpu_program_error",
    summary: "A program brought NVIDIA libraries that do not fit the driver (%)",
    shapes: [/^NVRM: API mismatch(?:: the client '([^']+)')?/],
    advice:
      "The GPUs are fine. Remove the driver's libraries, such as libcuda.so, from the image of the job: the container runtime brings those of the node.",
    windowSeconds: 10 * minute,
  },
  {
    name: "gpu_taken",
    kind: "gpu_driver_failed",
    part: "gpu",
    summary: "Another driver holds % of the GPUs, so NVIDIA's cannot use them",
    shapes: [/^NVRM: The NVIDIA probe routine was not called for (\d+) device/],
    advice:
      "`lspci -nnk -d 10de:` names the driver. If it is nouveau, blacklist it in /etc/modprobe.d, renew the initramfs and reboot the node.",
    windowSeconds: day,
  },
  {
    name: "gpu_reset",
    kind: "gpu_needs_reset",
    part: "gpu",
    // The driver counts GPUs in its own way: its GPU0 may be another one than that of nvidia-smi.
    summary: "A GPU needs a reset (its driver calls it %)",
    shapes: [
      new RegExp(`^NVRM: (?:GPU )?(GPU\\d+|[0-9a-f]{4,8}:[0-9a-f]{2}:[0-9a-f]{2}\\.\\d)\\b${gsp}`),
      new RegExp(`^NVRM: ${gsp}`),
    ],
    windowSeconds: day,
  },
  {
    name: "gpu_hardware",
    kind: "gpu_needs_reset",
    part: "gpu",
    summary: "GPU % had an error that was not corrected",
    shapes: [
      new RegExp(
        `${amd}.*(?:\\buncorrectable hardware error\\(|\\b[1-9]\\d* (?:new )?uncorrectable hardware errors? detected in (?!total)|RAS poison consumption|XGMI PCS \\w*Err|device lost from bus|GPU (?:reset\\(\\d+\\) failed|Recovery Failed|reset end with ret = -))`,
      ),
    ],
    advice: "Drain the node and reboot it. If it happens again, have the GPU inspected.",
    windowSeconds: day,
  },
  {
    name: "gpu_hang",
    kind: "gpu_error",
    part: "gpu",
    summary: "GPU % hangs, and its driver resets it",
    shapes: [new RegExp(`${amd}.*(?:ring \\S+ timeout, |GPU reset begin!)`)],
    windowSeconds: day,
  },
];

/** Where the host's own libraries do not fit the driver, it is no mistake of a program: no new one can use the GPUs. */
export function ofHostLibraries(fault: KeptFault): KeptFault {
  if (fault.key !== "gpu_client/host" && fault.key !== "gpu_client/nvidia-smi") return fault;
  const advice = "Drain the node, then reboot it: the driver was updated, and the old one is still loaded.";
  return { ...fault, key: "gpu_driver/API mismatch", subject: "API mismatch", severity: "critical", advice };
}
