// core: pure

/** Illegal accesses and launch failures are not listed, because a bug in NCCL or DCGM also causes them. */
const hardwareError =
  /uncorrectable (?:ECC|NVLink) error|(?:ECC|NVLINK)_UNCORRECTABLE|GPU is lost|fallen off the bus/i;

/** Whether a tool quotes a CUDA or NVML error that only hardware can cause. */
export function quotesHardwareError(text: string): boolean {
  return hardwareError.test(text);
}
