// core: pure

import { gpuModelName, type InventoryAttribute } from "@ringrift/presentation/internal";
import type { GpuStatus, NodeHealth, NodeReport } from "@ringrift/protocol";
import type { GpuInventory, InventoryEntry } from "@ringrift/protocol/internal";

type KnownGpu = Pick<GpuStatus, "index" | "busId" | "uuid" | "serial" | "name">;

/** Undefined until the node has reported it. */
interface Hardware {
  gpus?: readonly KnownGpu[];
  driver?: string | undefined;
  kernel?: string | undefined;
  /** By GPU UUID. */
  vbios?: ReadonlyMap<string, string>;
  adapters?: readonly { readonly model: string; readonly value: string | undefined }[];
}

const maxComponents = 64;
const textOf = (value: unknown): string | undefined =>
  typeof value === "string" && value !== "" && value !== "N/A" ? value.slice(0, 100) : undefined;
const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> => Object(value);
const detailsOf = ({ checks }: Pick<NodeReport, "checks">, name: string): Readonly<Record<string, unknown>> =>
  checks.find(({ check }) => check === name)?.details ?? {};

/** The last known hardware and versions of each node. Unlike its checks, they outlast a reboot or a failed driver. */
export class ReportedHardware {
  readonly #nodes = new Map<string, Hardware>();

  applyReport(id: string, gpus: NodeHealth["gpus"], report: Pick<NodeReport, "checks">): void {
    const known = this.#nodes.get(id) ?? {};
    this.#nodes.set(id, known);
    if (gpus !== null) known.gpus = gpus;
    known.driver = textOf(detailsOf(report, "gpu").driverVersion) ?? known.driver;
    const { kernel, vbios, adapters } = detailsOf(report, "machine");
    if (kernel === undefined) return;
    known.kernel = textOf(kernel);
    // A lost GPU is still listed, but nvidia-smi no longer reports its VBIOS.
    const kept = [...(known.vbios ?? [])].filter(([uuid]) => known.gpus?.some((gpu) => gpu.uuid === uuid));
    const current = Object.entries(fieldsOf(vbios)).slice(0, maxComponents);
    known.vbios = new Map([...kept, ...current.map(([uuid, value]) => [uuid, textOf(value) ?? ""] as const)]);
    if (Array.isArray(adapters))
      known.adapters = adapters
        .map(fieldsOf)
        .slice(0, maxComponents)
        .map(({ type, firmware }) => ({ model: textOf(type) ?? "RDMA", value: textOf(firmware) }));
  }

  /** Fills in a node that has not reported its GPUs since this server started. */
  restore(id: string, { driver, gpus }: GpuInventory): void {
    const known = this.#nodes.get(id) ?? {};
    known.driver ??= textOf(driver);
    known.gpus ??= gpus.map(({ index, busId, uuid, serial, model }) => ({
      ...{ index, busId, uuid: uuid ?? "", name: model ?? "" },
      ...(serial !== null && { serial }),
    }));
    this.#nodes.set(id, known);
  }

  /** Includes lost GPUs, and those of an offline node. Undefined if unknown. */
  gpusOf(id: string): readonly (KnownGpu & { readonly vbios: string | undefined })[] | undefined {
    const { gpus, vbios } = this.#nodes.get(id) ?? {};
    return gpus?.map((gpu) => ({ ...gpu, vbios: textOf(vbios?.get(gpu.uuid)) }));
  }

  /** The one definition of the inventory attributes. */
  inventoryOf(node: NodeHealth): Record<InventoryAttribute, InventoryEntry[]> {
    const { gpus, driver, kernel, vbios, adapters } = this.#nodes.get(node.id) ?? {};
    const isGpuOld = textOf(detailsOf(node, "gpu").driverVersion) === undefined;
    const isHostOld = detailsOf(node, "machine").kernel === undefined;
    const named = gpus?.some(({ name }) => name !== "") ? gpus.filter(({ name }) => name !== "") : gpus;
    const boards = named?.map(({ name, uuid }) => ({
      model: textOf(gpuModelName(name)),
      value: textOf(vbios?.get(uuid)),
    }));
    return {
      model: distinct(
        boards?.map(({ model }) => ({ value: model })),
        isGpuOld,
      ),
      driver: distinct(gpus?.length === 0 ? [] : [{ value: driver }], isGpuOld),
      vbios: distinct(boards, isGpuOld),
      kernel: distinct([{ value: kernel }], isHostOld),
      firmware: distinct(adapters, isHostOld),
      agent: distinct([{ value: textOf(node.version) }], node.link === "down" || node.link === "left"),
    };
  }

  keepOnly(isKnown: (id: string) => boolean): void {
    for (const id of this.#nodes.keys()) if (!isKnown(id)) this.#nodes.delete(id);
  }
}

/** A model is unknown only if none of its components has a value. */
function distinct(
  components:
    | readonly { readonly value: string | undefined; readonly model?: string | undefined }[]
    | undefined,
  isLastKnown: boolean,
): InventoryEntry[] {
  if (components === undefined) return [{ value: null }];
  return [...Map.groupBy(components, ({ model }) => model)].flatMap(([model, alike]): InventoryEntry[] => {
    const values = [...new Set(alike.flatMap(({ value }) => value ?? []))].sort();
    if (values.length === 0) return [{ value: null, model }];
    return values.map((value) => ({ value, model, ...(isLastKnown && { isLastKnown }) }));
  });
}
