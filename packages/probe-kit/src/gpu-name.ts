// core: pure

import type { Fault, GpuStatus } from "@ringrift/protocol";
import { withGpuFields } from "@ringrift/protocol/internal";
import type { Judgement } from "./judgement.ts";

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

/** Sets `gpuIndex` on the faults of GPUs. `indexOf` returns the display number for a bus ID. */
export function withGpuIndexes(
  judgement: Judgement,
  indexOf: (busId: string) => number | null | undefined,
): Judgement {
  const indexed = (fault: Fault): Fault =>
    fault.subject.startsWith("gpu:")
      ? withGpuFields(fault, { gpuIndex: indexOf(fault.subject.slice("gpu:".length)) ?? undefined })
      : fault;
  return { ...judgement, faults: judgement.faults.map(indexed) };
}
