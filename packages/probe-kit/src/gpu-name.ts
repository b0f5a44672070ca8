// core: pure
import type { GpuStatus } from "@ringrift/protocol";

/** A GPU as faults name it: for programs by its bus id, for people by its index. */
export interface NamedGpu {
  /** `gpu:0000:3b:00.0` */
  readonly subject: string;
  /** `GPU 5`, or `GPU 0000:3b:00.0` where the driver gives it no index. */
  readonly name: string;
}

export function nameGpu({
  index,
  number,
  busId,
}: Pick<GpuStatus, "index" | "busId"> & { readonly number?: number | undefined }): NamedGpu {
  return { subject: `gpu:${busId}`, name: `GPU ${number ?? index ?? busId}` };
}
