// core: pure
import type { DrainedGpu } from "@ringrift/protocol/internal";
import type { Gres } from "./gres.ts";

const maxDevices = 256;
/** A reason can contain commas and parentheses, so only the next entry ends it. */
const entryStart = /(?<=\)),(?=[\w/:.-]+\((?:IDX|CNT):)/;

/**
 * The GPUs in the `DrainedTRES` of Slurm 26.11, such as `gres/gpu(IDX:0,2-3)(ecc),mem(CNT:4096)(bad DIMM)`. A MIG
 * instance stands for its GPU, and a count for the last GPUs.
 */
export function drainedGpus(list: string, { devices, gpus }: Gres): Omit<DrainedGpu, "node">[] {
  const all = Array.from({ length: Math.min(devices, maxDevices) }, (_, device) => device);
  const reasons = new Map<number, string>();
  for (const entry of list.split(entryStart)) {
    const [, form, value = "", reason = ""] =
      /^gres\/gpu(?::[^(]*)?\((IDX|CNT):([\d,-]+)\)\((.*)\)$/s.exec(entry) ?? [];
    if (form === undefined) continue;
    const ranges = value.split(",").map((range) => range.split("-").map(Number));
    const chosen =
      form === "IDX"
        ? all.filter((device) =>
            ranges.some(([first = 0, last = first]) => first <= device && device <= last),
          )
        : all
            .filter((device) => !reasons.has(device))
            .reverse()
            .slice(0, Number(value));
    for (const device of chosen) reasons.set(device, reason.slice(0, 100));
  }
  // The fractions of MIG instances do not add up exactly.
  const count = Math.ceil(gpus - 1e-6);
  const byGpu = new Map(
    Array.from(reasons, ([device, reason]) => [Math.floor((device * count) / devices), reason]),
  );
  return Array.from(byGpu, ([position, reason]) => ({ position, reason }));
}
