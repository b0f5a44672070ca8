import { advise } from "@ringrift/protocol/internal";
import { day, type FaultRule, hour, minute } from "../fault-rule.ts";
import { nvrm } from "./line-starts.ts";

function fabric(
  summary: string,
  rest: Pick<FaultRule, "shapes" | "severity" | "remedy" | "windowSeconds">,
): FaultRule {
  return { name: "gpu_fabric", kind: "nvlink_fabric_error", summary, words: () => ({ summary }), ...rest };
}

/** NVLinks, NVSwitches and their services, where no Xid or SXid says it. */
export const nvlinkRules: readonly FaultRule[] = [
  {
    name: "gpu_links",
    kind: "nvlink_down",
    summary: "The GPU driver failed to bring up NVLinks",
    shapes: [
      new RegExp(
        `${nvrm}.*(?:Failed to update Rx Detect Link mask|postRxDetLinkMask failed|Links failed to train|link training between GPU\\d+ and SWITCH failed|Timedout while checking to see if training complete|Failed to change ALI Links to active|GPU\\d+ marked Degraded|Failed to recover from uncontained NVLINK error)`,
      ),
    ],
    remedy: [
      advise.task("`nvidia-smi nvlink --status` identifies the affected GPU.", "nvidia-smi nvlink --status"),
      advise.drain(),
      advise.resetGpu("Reset all the node's GPUs together or reboot it."),
    ],
    // No line says that a reset has helped, and the check of GPUs sees links that stay down.
    windowSeconds: hour,
  },
  fabric("The driver cannot use an NVSwitch", {
    shapes: [
      /^nvidia-nvswitch\d+: ?Failed (?:to (?:initialize|enable PCI|map BAR0|request memory)|during device post init)/,
      /^nvidia-nvswitch(?:: probe of \S+| \S+: probe with driver \S+) failed with error/,
    ],
    remedy: [
      advise.drain(),
      advise.service("Power-cycle the node."),
      advise.note("If the fault recurs, have the GPU baseboard inspected."),
    ],
    windowSeconds: day,
  }),
  fabric("The driver disabled interrupts on an NVSwitch", {
    shapes: [/^nvidia-nvswitch\d+: ?Interrupts disabled to avoid a storm/],
    severity: "warning",
    remedy: [
      advise.note("NVSwitch errors may go undetected."),
      advise.service("Reboot the node after the job finishes."),
    ],
    windowSeconds: day,
  }),
  // The check of GPUs sees whether it lasts.
  fabric("A GPU failed to join the NVLink fabric", {
    shapes: [
      new RegExp(
        `${nvrm}.*(?:Fabric Probe failed: |\\[NV_ERR_(?:NVLINK_FABRIC_FAILURE|FABRIC_MANAGER_NOT_PRESENT)\\])`,
      ),
    ],
    severity: "warning",
    windowSeconds: 10 * minute,
  }),
  fabric("Fabric Manager rejected multicast (NVLS) setup, so NCCL jobs will fail", {
    shapes: [new RegExp(`${nvrm}.*\\[NV_ERR_OBJECT_NOT_FOUND\\].* from status @ mem_multicast_fabric`)],
    severity: "warning",
    remedy: [
      advise.note("Fabric Manager was probably restarted without a GPU reset."),
      advise.drain(),
      advise.reboot(),
      advise.note("As a workaround, jobs can set NCCL_NVLS_ENABLE=0."),
    ],
    windowSeconds: hour,
  }),
  // It can also be an exporter with an old library.
  fabric("Fabric Manager or its library does not match the GPU driver version", {
    shapes: [/^nvidia-nvswitch: Version mismatch/],
    severity: "warning",
    remedy: [
      advise.task(
        "Install the nvidia-fabricmanager and libnvidia-nscq versions that match the driver, then restart Fabric Manager.",
      ),
    ],
    windowSeconds: hour,
  }),
  fabric("nvidia-imex exited unexpectedly; jobs lost access to remote GPU memory", {
    shapes: [new RegExp(`${nvrm}.*Abrupt nvidia-imex daemon shutdown detected`)],
    severity: "warning",
    remedy: [
      advise.task(
        "Check the nvidia-imex log and restart the service. Then resubmit the jobs that the scheduler has ended.",
      ),
    ],
    windowSeconds: 10 * minute,
  }),
];
