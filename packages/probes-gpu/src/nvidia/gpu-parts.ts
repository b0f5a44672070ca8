// core: pure
import type { KnownPart, Part } from "@ringrift/probe-kit/internal";
import type { GpuIdentity } from "./gpu-status.ts";
import type { GpuHardware } from "./pci-devices.ts";
import type { SmiReport } from "./smi-parse.ts";

/**
 * The GPUs as parts of the host. One that is on the PCI bus and should answer does not work; of one that this container was not
 * given, nothing is known.
 */
export function gpuParts(
  report: SmiReport | null,
  { pciGpus }: GpuHardware,
  missing: readonly string[],
): readonly Part[] {
  const listed = (report?.gpus ?? []).map(({ uuid, serial, busId, index, name }) => ({
    id: uuid.startsWith("GPU-") ? uuid : busId,
    place: busId,
    name: String(index),
    model: name,
    ...(serial === null ? {} : { serial }),
    size: 1,
  }));
  const present = new Set(listed.map(({ place }) => place));
  const others = (pciGpus ?? [])
    .filter(({ busId }) => !present.has(busId))
    .map(({ busId }) => ({
      id: busId,
      place: busId,
      name: "",
      model: "",
      size: missing.includes(busId) ? 0 : null,
    }));
  return [...listed, ...others];
}

/** The GPUs that should answer, by bus id. */
export function expectedGpusOf(
  known: readonly KnownPart[],
  seen: readonly Part[],
): ReadonlyMap<string, GpuIdentity> {
  const unknown = new Set(seen.filter(({ size }) => size === null).map(({ place }) => place));
  return new Map(
    known
      .filter(({ size, place }) => size > 0 && !unknown.has(place))
      .map(({ id, place, name, model, serial }) => [
        place,
        { index: name === "" ? null : Number(name), uuid: id, busId: place, name: model, serial },
      ]),
  );
}
