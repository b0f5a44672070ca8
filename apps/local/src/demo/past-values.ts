// core: pure
import type { NodeSeriesName } from "@ringrift/history";

/** What a node did at some time. `silent`: it did not answer. */
export type Doing = "trains" | "rests" | "silent";

/** Each value at rest, and in full work as the demo's hosts show it. */
const levels: Readonly<Record<Exclude<NodeSeriesName, "takesWork">, readonly [number, number]>> = {
  gpuUse: [0, 0.82],
  gpuTemperature: [34, 58],
  gpuPower: [750, 4800],
  cpuUse: [0.02, 0.66],
  memoryUse: [0.08, 0.66],
  diskRate: [8e6, 430e6],
  networkRate: [1e6, 290e9],
};

/** The averages of one minute, for each node what it did. @param minute counted from 1970 */
export function pastValues(
  doings: readonly Doing[],
  minute: number,
): Readonly<Record<NodeSeriesName, Float32Array>> {
  const savesCheckpoint = minute % 90 < 3;
  const list = (name: keyof typeof levels, atCheckpoint: number): Float32Array => {
    const [rest, work] = levels[name];
    return Float32Array.from(doings, (doing, node) => {
      if (doing !== "trains") return doing === "rests" ? rest : Number.NaN;
      // Slow waves that never repeat, other ones for each node and series.
      const waves = [37, 410, 3100].reduce((sum, long) => sum + Math.sin(minute / long + node + work), 0);
      return rest + (work - rest) * (0.97 + waves * 0.02) * (savesCheckpoint ? atCheckpoint : 1);
    });
  };
  return {
    takesWork: Float32Array.from(doings, (doing) => Number(doing === "trains")),
    gpuUse: list("gpuUse", 0.6),
    gpuTemperature: list("gpuTemperature", 0.85),
    gpuPower: list("gpuPower", 0.6),
    cpuUse: list("cpuUse", 0.8),
    memoryUse: list("memoryUse", 1.1),
    diskRate: list("diskRate", 3),
    networkRate: list("networkRate", 0.6),
  };
}
