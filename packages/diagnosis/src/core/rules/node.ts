import type { Rule } from "./rule.ts";

const node = { role: "cause", verdict: "node" } as const;

/** Messages that only faulty hardware or a broken driver installation produces. */
export const nodeRules: readonly Rule[] = [
  {
    ...node,
    id: "gpu_ecc",
    phrases: [
      "uncorrectable ECC error",
      "cudaErrorECCUncorrectable",
      "CUDA_ERROR_ECC_UNCORRECTABLE",
      "hipErrorECCNotCorrectable",
      "double bit ECC error",
    ],
    unless: /\bno uncorrectable|ECC errors?(?: count)?\s?[:=]\s?0|\b0 (?:uncorrectable|double)/i,
    summary: "Uncorrectable ECC error in GPU memory",
    action: "Resubmit on other nodes. Ask an administrator to reset or replace the GPU.",
  },
  {
    ...node,
    id: "gpu_lost",
    phrases: [
      "fallen off the bus",
      "GPU is lost",
      "GPU_IS_LOST",
      "NVMLError_GpuIsLost",
      "Unable to determine the device handle for GPU",
      "GPU requires reset",
      "NVML_ERROR_RESET_REQUIRED",
    ],
    countsInWarnings: true,
    summary: "A GPU is no longer accessible",
    action: "Resubmit on other nodes. Ask an administrator to reset the GPU or reboot the node.",
  },
  {
    ...node,
    id: "gpu_xid",
    phrases: ["NVRM: Xid"],
    // Applications trigger most other codes, such as 13, 31, 43 and 45.
    when: /Xid \([^)]{1,40}\): (?:48|62|64|79|95|119|120|140|179)\b/,
    captures: [/\): (?<xid>\d{1,3})/],
    summary: "The GPU driver reported a hardware error",
    action: "Resubmit on other nodes. Ask an administrator to check the GPU.",
  },
  {
    ...node,
    id: "driver_mismatch",
    phrases: [
      "Driver/library version mismatch",
      "RM has detected an NVML/RM version mismatch",
      "does not match DSO version",
    ],
    isWeak: true,
    countsInWarnings: true,
    summary: "The NVIDIA kernel module and its libraries have different versions",
    action: "Resubmit on other nodes. Ask an administrator to reload the driver or reboot the node.",
  },
  {
    ...node,
    id: "fabric_manager",
    phrases: ["system not yet initialized", "cudaErrorSystemNotReady", "CUDA_ERROR_SYSTEM_NOT_READY"],
    countsInWarnings: true,
    summary: "The NVLink fabric is not initialized (CUDA error 802)",
    action: "Resubmit on other nodes. Ask an administrator to check nvidia-fabricmanager.",
  },
  {
    ...node,
    id: "nvls_fabric",
    phrases: ["Failed to bind NVLink SHARP", "nvls.cc:"],
    when: /Failed to bind|Cuda failure (?:401|'the operation cannot)/,
    unless: /out of memory/,
    // Some NCCL versions continue without NVLS.
    isWeak: true,
    summary: "NVLink SHARP (NVLS) could not be set up, usually because of Fabric Manager or an NVSwitch",
    action:
      "Resubmit on other nodes, or with NCCL_NVLS_ENABLE=0. Ask an administrator to check nvidia-fabricmanager.",
  },
  {
    ...node,
    id: "imex_unavailable",
    phrases: ["Check the IMEX", "MNNVL is available but not", "failed for fabric handles"],
    isWeak: true,
    summary: "Multi-node NVLink (MNNVL) is unusable, because the IMEX channel or daemon is unavailable",
    action:
      "Check that the job can open /dev/nvidia-caps-imex-channels. Ask an administrator to run nvidia-imex-ctl -N, or rerun with NCCL_MNNVL_ENABLE=0.",
  },
  {
    ...node,
    id: "nvlink_p2p_disabled",
    phrases: ["P2P is disabled between NVLINK"],
    isWeak: true,
    summary: "Peer-to-peer access is disabled between GPUs that NVLink connects",
    action: "Resubmit on other nodes. Ask an administrator to check the NVLinks and nvidia-fabricmanager.",
  },
  {
    ...node,
    id: "node_failure",
    phrases: ["DUE TO NODE FAILURE", "srun: error: Node failure on"],
    // "JOB 1 ON x CANCELLED" names the batch host, which need not be the failed node.
    captures: [/Node failure on (?<host>[\w.-]{1,64})\s*$/],
    namesNoRank: true,
    ignoresLevel: true,
    summary: "Slurm lost a node of the job",
    action: "Resubmit the job. Ask an administrator to check the node.",
  },
];
