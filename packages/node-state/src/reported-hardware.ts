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
  /** The details from which the kernel, VBIOS and adapters were read. */
  machine?: string | undefined;
  inventory?: { readonly key: string; readonly value: Inventory } | undefined;
}

type Inventory = Record<InventoryAttribute, InventoryEntry[]>;

const maxComponents = 64;
const textOf = (value: unknown): string | undefined =>
  typeof value === "string" && value !== "" && value !== "N/A" ? value.slice(0, 100) : undefined;
const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> => Object(value);
const detailsOf = ({ checks }: Pick<NodeReport, "checks">, name: string): Readonly<Record<string, unknown>> =>
  checks.find(({ check }) => check === name)?.details ?? {};

/** The last known hardware and versions of each node. Unlike its checks, they outlast a reboot or a failed driver. */
export class ReportedHardware {
  readonly #nodes = new Map<string, Hardware>();

  /** Increases with every change. */
  revision = 0;

  applyReport(id: string, gpus: NodeHealth["gpus"], report: Pick<NodeReport, "checks">): void {
    const known = this.#nodes.get(id) ?? {};
    this.#nodes.set(id, known);
    const driver = textOf(detailsOf(report, "gpu").driverVersion) ?? known.driver;
    if (driver !== known.driver || (gpus !== null && !areSameGpus(gpus, known.gpus))) {
      Object.assign(known, { driver, gpus: gpus ?? known.gpus, machine: undefined });
      this.#changed(known);
    }
    const { kernel, vbios, adapters } = detailsOf(report, "machine");
    const machine = kernel === undefined ? known.machine : JSON.stringify([kernel, vbios, adapters]);
    if (machine === known.machine) return;
    known.machine = machine;
    this.#changed(known);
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
    this.#changed(known);
  }

  /** Includes lost GPUs, and those of an offline node. Undefined if unknown. */
  gpusOf(id: string): readonly (KnownGpu & { readonly vbios: string | undefined })[] | undefined {
    const { gpus, vbios } = this.#nodes.get(id) ?? {};
    return gpus?.map(({ index, busId, uuid, serial, name }) => ({
      index,
      busId,
      uuid,
      serial,
      name,
      vbios: textOf(vbios?.get(uuid)),
    }));
  }

  /** The one definition of the inventory attributes. */
  inventoryOf(node: NodeHealth): Inventory {
    const known = this.#nodes.get(node.id) ?? {};
    const { gpus, driver, kernel, vbios, adapters } = known;
    const isGpuOld = textOf(detailsOf(node, "gpu").driverVersion) === undefined;
    const isHostOld = detailsOf(node, "machine").kernel === undefined;
    const isAgentOld = node.link === "down" || node.link === "left";
    const key = `${Number(isGpuOld)}${Number(isHostOld)}${Number(isAgentOld)}${node.version}`;
    if (known.inventory?.key === key) return known.inventory.value;
    const named = gpus?.some(({ name }) => name !== "") ? gpus.filter(({ name }) => name !== "") : gpus;
    const boards = named?.map(({ name, uuid }) => ({
      model: textOf(gpuModelName(name)),
      value: textOf(vbios?.get(uuid)),
    }));
    const value = {
      model: distinct(
        boards?.map(({ model }) => ({ value: model })),
        isGpuOld,
      ),
      driver: distinct(gpus?.length === 0 ? [] : [{ value: driver }], isGpuOld),
      vbios: distinct(boards, isGpuOld),
      kernel: distinct([{ value: kernel }], isHostOld),
      firmware: distinct(adapters, isHostOld),
      agent: distinct([{ value: textOf(node.version) }], isAgentOld),
    };
    known.inventory = { key, value };
    return value;
  }

  keepOnly(isKnown: (id: string) => boolean): void {
    for (const id of this.#nodes.keys()) if (!isKnown(id)) this.#nodes.delete(id);
  }

  #changed(known: Hardware): void {
    known.inventory = undefined;
    this.revision += 1;
  }
}

const identity = ["index", "busId", "uuid", "serial", "name"] as const;

function areSameGpus(gpus: readonly KnownGpu[], known: Hardware["gpus"]): boolean {
  return (
    gpus.length === known?.length &&
    gpus.every((gpu, at) => identity.every((name) => gpu[name] === known[at]?.[name]))
  );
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
