// core: pure
import type { AlertRow, RecordedEvent } from "@ringrift/protocol";
import { type GpuInventory, type InventoryGpu, readOccurrence } from "@ringrift/protocol/internal";

/** An alert's start is rounded, and follows its kernel message. */
const toleranceSeconds = 5;

interface LoggedError {
  readonly at: number;
  readonly gpu: string;
  readonly uuid?: string | undefined;
  readonly xid: number;
}

export interface AffectedGpu {
  readonly gpu: InventoryGpu;
  readonly driver: string | null;
}

/** Which GPU was in which slot of a node, from its GPU_INVENTORY and GPU_ERROR events. */
export class GpuTimeline {
  /** Both oldest first. */
  readonly inventories: (GpuInventory & { readonly at: number })[] = [];
  readonly errors: LoggedError[] = [];
  readonly #byUuid: ReadonlyMap<string | null, InventoryGpu>;

  /** @param current Identifies the GPUs of errors that were recorded without an inventory. */
  constructor(events: readonly RecordedEvent[], current: readonly InventoryGpu[]) {
    for (const { name, data, time } of events.toSorted((a, b) => a.time - b.time)) {
      const event = readOccurrence(name, data);
      if (event?.name === "GPU_INVENTORY") this.inventories.push({ ...event.data, at: time });
      if (event?.name !== "GPU_ERROR") continue;
      const { gpu, uuid, xid, severity, at = time } = event.data;
      if (xid !== undefined && severity !== "info") this.errors.push({ gpu, uuid, xid, at });
    }
    const all = [...this.inventories.flatMap(({ gpus }) => gpus), ...current];
    // nvidia-smi can fail to read the serial number of a faulty GPU.
    this.#byUuid = new Map(
      [...all, ...all.filter(({ serial }) => serial !== null)].map((gpu) => [gpu.uuid, gpu]),
    );
  }

  /** With the serial number from any record of the same GPU. */
  complete(gpu: InventoryGpu): InventoryGpu {
    const { busId, index, uuid, serial, model } = (gpu.uuid !== null && this.#byUuid.get(gpu.uuid)) || gpu;
    return { busId, index, uuid, serial, model };
  }

  /** A later inventory is no evidence, because the GPU may have been replaced since. */
  gpuAt(busId: string, at: number, uuid: string | null = null): AffectedGpu {
    const inventory = this.inventories.findLast((each) => each.at <= at + toleranceSeconds);
    const gpu = inventory?.gpus.find((each) => each.busId === busId && each.uuid === (uuid ?? each.uuid));
    if (gpu !== undefined) return { gpu, driver: inventory?.driver ?? null };
    return { gpu: { busId, uuid, index: null, serial: null, model: null }, driver: null };
  }

  /** Empty unless the alert is about GPUs. */
  affectedBy({
    kind,
    subject,
    since,
    resolvedAt,
  }: Pick<AlertRow, "kind" | "subject" | "since" | "resolvedAt">): readonly AffectedGpu[] {
    if (!subject.startsWith("gpu:")) return [];
    const busId = subject.slice("gpu:".length);
    const during = this.inventories.filter(
      ({ at }) => at >= since - toleranceSeconds && at <= (resolvedAt ?? at),
    );
    const recorded = during.flatMap(({ gpus, driver }) => {
      const faulty = gpus.filter(({ faults }) => faults?.includes(kind));
      return faulty.some((gpu) => gpu.busId === busId) ? faulty.map((gpu) => ({ gpu, driver })) : [];
    });
    // An agent repeats a saved fault until its recovery is confirmed, even if the slot has a new GPU.
    const first = [...Map.groupBy(recorded, ({ gpu }) => gpu.busId).values()].flatMap((all) =>
      all.slice(0, 1),
    );
    const error = this.errors.find(
      ({ gpu, at }) => gpu === busId && Math.abs(at - since) <= 3 * toleranceSeconds,
    );
    const original = this.gpuAt(busId, since, error?.uuid);
    if (first.length === 0) return [original];
    return first.map((each) =>
      each.gpu.busId === busId && (original.gpu.uuid ?? each.gpu.uuid) !== each.gpu.uuid ? original : each,
    );
  }
}
