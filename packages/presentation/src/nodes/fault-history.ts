// core: pure

import {
  durationText,
  type FaultHistory,
  type GpuHistory,
  type PastFault,
} from "@ringrift/protocol/internal";

export interface FaultSection extends Pick<GpuHistory, "faults" | "faultCount"> {
  readonly title: string;
  readonly details: readonly string[];
}

/** A section for each GPU with faults or Xid errors, and one for the rest of the node. */
export function faultSections(
  { gpus, other }: FaultHistory,
  timeText: (at: number) => string,
): FaultSection[] {
  const ofGpus = gpus
    .filter(({ faultCount, xids }) => faultCount + xids.length > 0)
    .map(({ index, busId, serial, uuid, model, isInstalled, xids, faults, faultCount }) => ({
      title: `GPU ${index ?? busId}, serial number ${serial ?? "unknown"}${isInstalled === false ? " (removed)" : ""}`,
      details: [
        [model, busId, uuid].filter(Boolean).join(", "),
        ...xids.map(({ xid, count, firstAt, lastAt }) =>
          count === 1
            ? `Xid ${xid}: once, at ${timeText(lastAt)}`
            : `Xid ${xid}: ${count} times, from ${timeText(firstAt)} to ${timeText(lastAt)}`,
        ),
      ],
      faults,
      faultCount,
    }));
  return other.faultCount === 0 ? ofGpus : [...ofGpus, { title: "Node", details: [], ...other }];
}

export function faultHistoryNotes({ repeatOffender, truncated, incomplete }: FaultHistory): string[] {
  return [
    ...(repeatOffender === null ? [] : [`Repeat offender in the last 30 days: ${repeatOffender}.`]),
    ...(truncated ? ["The node has too many events, so the oldest are not included."] : []),
    ...(incomplete === undefined ? [] : [incomplete]),
  ];
}

export function pastFaultCells({
  since,
  resolvedAt,
  summary,
  isShared,
}: PastFault): Readonly<Record<"duration" | "summary", string>> {
  return {
    duration: resolvedAt === null ? "open" : durationText(Math.round(resolvedAt - since)),
    summary: isShared ? `${summary} (shared incident)` : summary,
  };
}
