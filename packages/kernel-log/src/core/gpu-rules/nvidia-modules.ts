import { startCauses } from "@ringrift/probes-gpu/internal";
import { advise } from "@ringrift/protocol/internal";
import { day, type FaultRule, hour, minute } from "../fault-rule.ts";
import type { KeptFault } from "../kernel-memory.ts";
import { savedCause } from "../saved-cause.ts";

const refused = ": (?:Unknown symbol|disagrees about version of symbol|version magic) ";

const efaPeerMemory = "efa_nv_peermem";
const refusedPeerMemory = "GPUDirect RDMA is unavailable: the kernel denied access to the NVIDIA module";

/** True for a license refusal, when this line says that the open kernel module is being loaded. */
export function isResolvedByOpenModule({ key }: KeptFault, message: string): boolean {
  return key === `gpu_direct/${efaPeerMemory}` && message.includes("Open Kernel Module");
}

/** Modules and libraries that do not fit each other. Those for screens are left out: no job needs them. */
export const nvidiaModuleRules: readonly FaultRule[] = [
  {
    name: "gpu_module",
    kind: "gpu_driver_failed",
    summary: "Module % does not match the kernel, so GPUs are unusable",
    shapes: [new RegExp(`^(nvidia|nvidia_uvm)${refused}`)],
    remedy: [
      advise.task("Rebuild or reinstall the driver for the running kernel (dkms status), then load it."),
    ],
    // Each program that wants a GPU tries to load it again.
    windowSeconds: hour,
  },
  {
    name: "gpu_direct",
    kind: "gpu_driver_failed",
    summary: "Module % failed to load, so GPUDirect may not work",
    shapes: [new RegExp(`^(nvidia_peermem|nv_peer_mem|nvidia_fs|gdrdrv)${refused}`)],
    severity: "warning",
    remedy: [
      advise.task("Rebuild the module against the installed GPU and NIC drivers (dkms status)."),
      advise.note("If no jobs need it, stop loading it."),
    ],
    windowSeconds: day,
  },
  {
    name: "gpu_direct",
    kind: "gpu_driver_failed",
    summary: refusedPeerMemory,
    shapes: [
      /^failing symbol_get of non-GPLONLY symbol nvidia_p2p_/,
      /^efa_nv_peermem: module using GPL-only symbols uses symbols .*from proprietary module nvidia/,
    ],
    // EFA stops asking for these symbols once this module is loaded, which resolves the fault.
    words: () => ({ subject: efaPeerMemory, summary: refusedPeerMemory }),
    severity: "warning",
    remedy: [
      advise.note("Inter-node GPU traffic will fail or be slow."),
      advise.task(
        "Install NVIDIA's open kernel modules and, on AWS, a current EFA driver with efa_nv_peermem.",
      ),
      advise.service("Then reboot."),
    ],
    windowSeconds: day,
  },
  {
    name: "gpu_virtual",
    kind: "gpu_driver_failed",
    summary: "A vGPU failed to start, leaving its virtual machine without a GPU",
    shapes: [/^\[nvidia-vgpu-vfio\] \S+ start failed/],
    severity: "warning",
    remedy: [
      advise.task(
        "Check the logs: journalctl -u nvidia-vgpu-mgr -u nvidia-vgpud. Both services must be running. Other virtual machines are not affected.",
      ),
    ],
    windowSeconds: hour,
  },
  {
    // The driver runs, and has refused one program. Where the host's own libraries are the wrong ones, nvidia-smi fails too.
    name: "gpu_client",
    kind: "gpu_program_error",
    summary: "An application's NVIDIA libraries do not match the driver (%)",
    shapes: [/^NVRM: API mismatch(?:: the client '([^']+)')?/],
    remedy: [
      advise.note("This is not a GPU fault."),
      advise.task(
        "Remove driver libraries such as libcuda.so from the job's image; the container runtime injects them from the node.",
      ),
    ],
    windowSeconds: 10 * minute,
  },
];

/** Where the host's own libraries do not fit the driver, it is no mistake of a program: no new one can use the GPUs. */
export function ofHostLibraries(fault: KeptFault): KeptFault {
  if (fault.key !== "gpu_client/host" && fault.key !== "gpu_client/nvidia-smi") return fault;
  return {
    ...fault,
    key: "gpu_driver/API mismatch",
    subject: "API mismatch",
    severity: "critical",
    ...savedCause(startCauses.twoVersions),
  };
}
