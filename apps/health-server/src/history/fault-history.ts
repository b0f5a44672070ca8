// core: pure
import type { AlertRow, RecordedEvent } from "@ringrift/protocol";
import {
  type FaultHistory,
  type GpuHistory,
  type InventoryGpu,
  isDrill,
  type PastFault,
} from "@ringrift/protocol/internal";
import { GpuTimeline } from "./gpu-timeline.ts";

const maxFaults = 100;

export interface HistoryAlert
  extends Pick<AlertRow, "id" | "kind" | "subject" | "severity" | "summary" | "since" | "resolvedAt"> {
  readonly isShared: boolean;
}

/**
 * Groups a node's alerts and Xid errors by the GPU that had them.
 *
 * @param current Empty while the node reports no GPUs.
 */
export function groupFaults(
  alerts: readonly HistoryAlert[],
  events: readonly RecordedEvent[],
  current: readonly InventoryGpu[],
): Pick<FaultHistory, "driver" | "gpus" | "other"> {
  const timeline = new GpuTimeline(events, current);
  const latest = timeline.inventories.at(-1);
  const installed = current.length > 0 ? current : (latest?.gpus ?? []);
  const rows = alerts
    .filter((alert) => !isDrill(alert))
    .sort((a, b) => b.since - a.since)
    .map((alert) => ({ alert, affected: timeline.affectedBy(alert) }));
  const faults = rows.flatMap(({ alert, affected }) =>
    affected.map(({ gpu, driver }) => ({ gpu, fault: pastFault(alert, driver) })),
  );
  const errors = timeline.errors.map(({ gpu, at, uuid, xid }) => ({
    ...timeline.gpuAt(gpu, at, uuid),
    xid,
    at,
  }));
  const all = new Map(
    [...[...faults, ...errors].map(({ gpu }) => gpu), ...installed].map((gpu) => [keyOf(gpu), gpu]),
  );
  const gpus = Array.from(
    all,
    ([key, gpu]): GpuHistory => ({
      ...timeline.complete(gpu),
      isInstalled: isInstalled(gpu, installed),
      ...limited(faults.flatMap((each) => (keyOf(each.gpu) === key ? each.fault : []))),
      xids: countXids(errors.filter((each) => keyOf(each.gpu) === key)),
    }),
  );
  return {
    driver: latest?.driver ?? null,
    gpus: gpus.sort((a, b) => a.busId.localeCompare(b.busId, "en")),
    other: limited(
      rows.flatMap(({ alert, affected }) => (affected.length === 0 ? pastFault(alert, null) : [])),
    ),
  };
}

/** The GPUs of one board share a serial number, and some have none. */
function keyOf({ uuid, busId }: InventoryGpu): string {
  return uuid ?? busId;
}

function isInstalled(gpu: InventoryGpu, installed: readonly InventoryGpu[]): boolean | null {
  if (installed.some((each) => keyOf(each) === keyOf(gpu))) return true;
  const isSlotUnknown = installed.length === 0 || installed.some((each) => keyOf(each) === gpu.busId);
  return gpu.uuid === null || isSlotUnknown ? null : false;
}

function pastFault(
  { id, kind, severity, summary, since, resolvedAt, isShared }: HistoryAlert,
  driver: string | null,
): PastFault {
  return { alertId: id, kind, severity, summary, since, resolvedAt, driver, isShared };
}

function limited(faults: readonly PastFault[]): FaultHistory["other"] {
  return { faults: faults.slice(0, maxFaults), faultCount: faults.length };
}

function countXids(errors: readonly { readonly xid: number; readonly at: number }[]): GpuHistory["xids"] {
  return Array.from(
    Map.groupBy(errors, ({ xid }) => xid),
    ([xid, same]) => {
      const times = same.map(({ at }) => at);
      return { xid, count: same.length, firstAt: Math.min(...times), lastAt: Math.max(...times) };
    },
  );
}
