// core: pure
import type { GpuResult, ValidationResult } from "@ringrift/protocol/internal";

/** "231 GB/s, 99% of the median of 7 peers" */
export function bandwidthText({
  busBytesPerSecond,
  peers,
}: NonNullable<ValidationResult["bandwidth"]>): string {
  const own = rateText(busBytesPerSecond);
  if (peers === undefined) return `${own}, not compared with peers`;
  const percent = Math.floor((100 * busBytesPerSecond) / peers.medianBytesPerSecond);
  return `${own}, ${percent}% of the median of ${peers.nodes} peers`;
}

/** "19200 GFLOPS, PCIe 25.1 GB/s". Empty if nothing was measured. */
export function gpuSpeedText({ gigaflops, pcieBytesPerSecond }: GpuResult): string {
  return [
    ...(gigaflops === undefined ? [] : [`${gigaflops} GFLOPS`]),
    ...(pcieBytesPerSecond === undefined ? [] : [`PCIe ${rateText(pcieBytesPerSecond)}`]),
  ].join(", ");
}

function rateText(bytesPerSecond: number): string {
  return `${Number((bytesPerSecond / 1e9).toPrecision(3))} GB/s`;
}

/** "391 Gb/s", the unit of network links. */
export function gigabitText(bytesPerSecond: number): string {
  return `${Number((bytesPerSecond / 125e6).toPrecision(3))} Gb/s`;
}
