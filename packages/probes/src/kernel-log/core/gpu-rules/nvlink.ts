import { day, type FaultRule, hour, minute } from "../fault-rule.ts";
import { nvrm } from "./line-starts.ts";

function fabric(
  summary: string,
  rest: Pick<FaultRule, "shapes" | "severity" | "advice" | "drainAdvice" | "windowSeconds">,
): FaultRule {
  return { name: "gpu_fabric", kind: "nvlink_fabric_error", summary, words: () => ({ summary }), ...rest };
}

/** NVLinks, NVSwitches and their services, where no Xid or SXid says it. */
export const nvlinkRules: readonly FaultRule[] = [
  {
    name: "gpu_links",
    kind: "nvlink_down",
    summary: "The GPU driver cannot bring up the NVLinks of a GPU",
    shapes: [
      new RegExp(
        `${nvrm}.*(?:Failed to update Rx Detect Link mask|postRxDetLinkMask failed|Links failed to train|link training between GPU\\d+ and SWITCH failed|Timedout while checking to see if training complete|Failed to change ALI Links to active|GPU\\d+ marked Degraded|Failed to recover from uncontained NVLINK error)`,
      ),
    ],
    advice:
      "`nvidia-smi nvlink --status` shows which GPU it is. Drain the node, then reset all its GPUs together or reboot it.",
    drainAdvice: "drain",
    // No line says that a reset has helped, and the check of GPUs sees links that stay down.
    windowSeconds: hour,
  },
  fabric("The driver cannot use an NVSwitch", {
    shapes: [
      /^nvidia-nvswitch\d+: ?Failed (?:to (?:initialize|enable PCI|map BAR0|request memory)|during device post init)/,
      /^nvidia-nvswitch(?:: probe of \S+| \S+: probe with driver \S+) failed with error/,
    ],
    advice: "Drain the node and switch it off and on. If it happens again, have the GPU board inspected.",
    drainAdvice: "drain",
    windowSeconds: day,
  }),
  fabric("The driver switched off the interrupts of an NVSwitch", {
    shapes: [/^nvidia-nvswitch\d+: ?Interrupts disabled to avoid a storm/],
    severity: "warning",
    advice: "Its errors may go unseen. Reboot the node when its job has ended.",
    windowSeconds: day,
  }),
  // The check of GPUs sees whether it lasts.
  fabric("A GPU could not join the NVLink fabric", {
    shapes: [
      new RegExp(
        `${nvrm}.*(?:Fabric Probe failed: |\\[NV_ERR_(?:NVLINK_FABRIC_FAILURE|FABRIC_MANAGER_NOT_PRESENT)\\])`,
      ),
    ],
    severity: "warning",
    windowSeconds: 10 * minute,
  }),
  fabric("The fabric manager refuses multicast (NVLS), so NCCL jobs fail", {
    shapes: [new RegExp(`${nvrm}.*\\[NV_ERR_OBJECT_NOT_FOUND\\].* from status @ mem_multicast_fabric`)],
    severity: "warning",
    advice:
      "It was probably started again without a reset of the GPUs. Drain the node and reboot it. Until then, jobs can set NCCL_NVLS_ENABLE=0.",
    drainAdvice: "drain",
    windowSeconds: hour,
  }),
  // It can also be an exporter with an old library.
  fabric("The fabric manager or its library does not fit the GPU driver", {
    shapes: [/^nvidia-nvswitch: Version mismatch/],
    severity: "warning",
    advice:
      "Install nvidia-fabricmanager and libnvidia-nscq in the version of the driver, then start the fabric manager again.",
    windowSeconds: hour,
  }),
  fabric("nvidia-imex ended abruptly, so jobs lost the GPU memory of other nodes", {
    shapes: [new RegExp(`${nvrm}.*Abrupt nvidia-imex daemon shutdown detected`)],
    severity: "warning",
    advice: "Read the log of nvidia-imex and start it again. Then start the jobs again.",
    windowSeconds: 10 * minute,
  }),
];
