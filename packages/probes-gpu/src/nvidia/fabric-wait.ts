// core: pure
import type { Fault } from "@ringrift/protocol";
import { isWaiting } from "./fabric.ts";
import type { GpuFacts } from "./gpu-facts.ts";

/** Twice the boot grace period. Uptime is no measure, because a GPU reset or a Fabric Manager restart also registers the GPUs again. */
export const fabricStartSeconds = 600;

/** For each GPU whose fabric is not ready, by bus ID: when the wait began, and whether it has outlasted a normal start. */
export type FabricWaits = ReadonlyMap<string, { readonly since: number; readonly isOverdue: boolean }>;

/** A GPU that is not listed may be resetting, so its wait starts again. */
export function nextFabricWaits(before: FabricWaits, gpus: readonly GpuFacts[], now: number): FabricWaits {
  const waiting = gpus.filter(({ fabric }) => fabric !== null && isWaiting(fabric.state));
  return new Map(
    waiting.map(({ busId }) => {
      const since = before.get(busId)?.since ?? now;
      return [busId, { since, isOverdue: now - since >= fabricStartSeconds }];
    }),
  );
}

/** Whether a fault's GPU is still waiting. A critical fault then stays critical, although an agent restart has reset the wait. */
export function awaitsFabric(waits: FabricWaits, { kind, subject }: Fault): boolean {
  return kind === "nvlink_fabric_error" && [...waits.keys()].some((busId) => subject === `gpu:${busId}`);
}
