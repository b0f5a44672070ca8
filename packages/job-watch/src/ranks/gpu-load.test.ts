import { expect, it } from "vitest";
import { type GpuLoad, nextLoad, usualWatts } from "./gpu-load.ts";

/** The load after looks of ten seconds each: use, watts and how often. */
function after(...looks: readonly (readonly [number, number, number])[]): GpuLoad | null {
  let load: GpuLoad | null = null;
  let now = 0;
  for (const [utilizationRatio, powerWatts, times] of looks)
    for (let look = 0; look < times; look += 1) {
      now += 10;
      load = nextLoad(load, { utilizationRatio, powerWatts }, now);
    }
  return load;
}

it("tells a GPU that computes from one that only waits, by the power it usually needs", () => {
  expect(after([1, 600, 60])).toMatchObject({ kind: "full", at: 10 });
  expect(after([1, 600, 60], [1, 110, 3])).toMatchObject({ kind: "weak", at: 610 });
  expect(after([0.8, 600, 60], [1, 110, 3])?.kind).toBe("weak");
  expect(usualWatts(after([1, 600, 60], [1, 110, 30]))).toBe(600);
});

it("does not call a GPU weak before it knows its usual power", () => {
  expect(after([1, 600, 10], [1, 110, 3])?.kind).toBe("full");
  expect(usualWatts(after([1, 600, 10]))).toBeNull();
});

it("says since when a GPU rests, and nothing where its use is unknown", () => {
  expect(after([1, 600, 6], [0, 70, 5])).toMatchObject({ kind: "idle", at: 70 });
  expect(after([0.5, 300, 5])?.kind).toBe("mixed");
  expect(nextLoad(after([1, 600, 6]), { utilizationRatio: null, powerWatts: 70 }, 100)).toBeNull();
  expect(nextLoad(null, undefined, 100)).toBeNull();
});

it("calls a GPU idle only at rest, and does not change its mind with each watt", () => {
  const kinds = [0.01, 0.05, 0.94, 0.95].map((use) => after([use, 600, 1])?.kind);
  expect(kinds).toEqual(["idle", "mixed", "mixed", "full"]);
  expect(after([1, 600, 60], [1, 330, 1])?.kind).toBe("full");
  expect(after([1, 600, 60], [1, 290, 1], [1, 330, 1])?.kind).toBe("weak");
});

it("knows the usual power after three minutes of work, however late a look is", () => {
  expect(usualWatts(after([1, 600, 18]))).toBeNull();
  expect(usualWatts(after([1, 600, 19]))).toBe(600);
  const late = nextLoad(after([1, 600, 2]), { utilizationRatio: 1, powerWatts: 600 }, 10_000);
  expect(usualWatts(late)).toBeNull();
});

it("takes an unused memory for a wait only where the steps have used it", () => {
  const kindAfter = (memoryUse: number) => {
    let load: GpuLoad | null = null;
    for (const now of [0, 30, 60])
      load = nextLoad(load, { utilizationRatio: 1, powerWatts: 150, memoryUse }, now, 4);
    return nextLoad(load, { utilizationRatio: 1, powerWatts: 110, memoryUse: 0 }, 90, 0)?.kind;
  };
  expect([kindAfter(0.2), kindAfter(0)]).toEqual(["weak", "full"]);
});
