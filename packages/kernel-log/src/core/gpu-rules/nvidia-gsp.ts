import { busKey } from "@ringrift/probes-gpu/internal";
import { advise } from "@ringrift/protocol/internal";
import { day, type FaultRule, minute } from "../fault-rule.ts";
import { amd, bus, nvrm } from "./line-starts.ts";

/** The driver counts GPUs in its own way: its GPU0 may be another one than that of nvidia-smi. */
const ofGpu = `${nvrm}(?:(GPU\\d+) |GPU ${bus}: )?.*`;

/**
 * A line with this status of the driver. Only the name in brackets is one: an assertion also names
 * those that it expected and did not get.
 */
function withStatus(name: string, number: string): readonly RegExp[] {
  return [
    new RegExp(`${ofGpu}\\[NV_ERR_${name}\\]`),
    new RegExp(`${ofGpu}(?:rpcSendMessage|GspRm\\w+) failed\\b.* status[ =]0x0*${number}\\b`),
  ];
}

/** What NVIDIA's driver writes without an Xid, where a GPU or its processor (GSP) stops to answer. */
export const nvidiaGspRules: readonly FaultRule[] = [
  {
    name: "gpu_lost",
    kind: "gpu_lost",
    part: "gpu",
    summary: "A GPU is lost: the driver cannot reach it (%)",
    shapes: [...withStatus("GPU_IS_LOST", "f"), new RegExp(`${amd}.*device lost from bus`)],
    words: ([first]) => (first?.startsWith("GPU") ? { summary: "A GPU is lost (driver ID %)" } : {}),
    remedy: [advise.drain(), advise.reboot(), advise.note("If the GPU is still missing, have it inspected.")],
    windowSeconds: day,
  },
  {
    name: "gpu_reset",
    kind: "gpu_needs_reset",
    part: "gpu",
    summary: "A GPU needs a reset (driver ID %)",
    shapes: [
      ...withStatus("RESET_REQUIRED", "62"),
      new RegExp(
        `${ofGpu}(?:G(?:PU|pu) marked for reset|may need to be reset|(?:GSP RM|LibOS) heartbeat timed out|Timeout waiting for RPC from GSP|rpc(?:RecvPoll timedout|SendMessage failed)|SEC_FAULT lockdown detected|GSP boot failed at resume)`,
      ),
    ],
    windowSeconds: day,
  },
  {
    name: "gpu_reset",
    kind: "gpu_needs_reset",
    part: "gpu",
    summary: "GPU % needs a reset",
    shapes: [/^NVRM: Rate limiting GSP RPC error prints for GPU at PCI:([0-9a-f:]+)/],
    words: ([busId = ""]) => ({ subject: busKey(busId), summary: "GPU % needs a reset" }),
    windowSeconds: day,
  },
  {
    name: "gpu_reset",
    kind: "gpu_needs_reset",
    part: "gpu",
    summary: "Fatal GPU driver error",
    shapes: [
      new RegExp(`${nvrm}.*uvm encountered global fatal error`),
      /^nvidia-uvm: .*Encountered a global fatal error/,
    ],
    words: () => ({ summary: "Fatal GPU driver error: node reboot required" }),
    remedy: [advise.drain(), advise.reboot(), advise.note("A GPU reset is not sufficient.")],
    windowSeconds: day,
  },
  {
    name: "gpu_hang",
    kind: "gpu_error",
    part: "gpu",
    summary: "A GPU appears to be locked up",
    shapes: [
      new RegExp(`${nvrm}.*RC watchdog: GPU is probably locked`),
      /^nvidia-modeset: ERROR: GPU:\d+: Error while waiting for GPU progress/,
    ],
    words: () => ({ summary: "A GPU appears to be locked up" }),
    remedy: [
      advise.task("If the scheduler has ended the job, resubmit it."),
      advise.note("If `nvidia-smi` hangs or shows errors, drain the node and reboot it."),
    ],
    windowSeconds: 10 * minute,
  },
  {
    name: "gpu_held",
    kind: "gpu_error",
    part: "gpu",
    summary: "GPU % cannot be detached from the driver because it is in use",
    shapes: [new RegExp(`^NVRM: Attempting to remove device ${bus} with non-zero usage count`)],
    remedy: [
      advise.task(
        "Stop the processes holding the GPU (fuser -v /dev/nvidia*), such as nvidia-persistenced or an exporter.",
      ),
      advise.note("If the removal still hangs, drain the node and reboot it."),
    ],
    windowSeconds: day,
  },
];
