import { expect, it } from "vitest";
import { nextWork, noWork, type WorkSigns } from "./rank-work.ts";

const nothing = { cpuSeconds: 0, bytes: 0 };
type Look = Partial<Omit<WorkSigns, "usage">> & { readonly cores?: number };

/** The work after looks of 5 s each, which begin 15 s after a step at 0. */
function after(...looks: readonly Look[]) {
  return looks.reduce((before, { cores = 0, ...signs }, index) => {
    const now = 15 + 5 * index;
    const usage = { seconds: 5, own: { cpuSeconds: 5 * cores, bytes: 0 }, helpers: nothing, job: nothing };
    return nextWork(
      before,
      { usage, gpu: "none", stillSeconds: now, asksLoader: false, waitsAnew: false, ...signs },
      now,
    );
  }, noWork).work;
}
const times = (count: number, look: Look): readonly Look[] => Array(count).fill(look);

it("is more than 5% of a core", () => {
  expect(after(...times(3, { cores: 0.06 }))).toEqual({ by: "processor", from: 15, at: 25 });
  expect(after(...times(3, { cores: 0.04 }))).toBeNull();
});

it("is not a short burst after a rest, but one that lasts", () => {
  expect(after(...times(8, {}), { cores: 0.2 })).toBeNull();
  expect(after(...times(8, {}), ...times(2, { cores: 0.2 }))?.at).toBe(60);
});

it("is a wait for a disk that answers", () => {
  expect(after(...times(8, {}), { waitsAnew: true })?.by).toBe("files");
});

it("is not what a GPU showed of the last step", () => {
  expect(after(...times(4, { gpu: "works" }), { gpu: "waits" })).toBeNull();
  expect(after(...times(8, { gpu: "works" }), { gpu: "waits" })?.at).toBe(50);
});

it("is a busy core beside a GPU that says nothing, until that turns out to wait", () => {
  expect(after({ gpu: "unknown", cores: 1 }, { gpu: "unknown" })?.at).toBe(15);
  expect(after({ gpu: "unknown", cores: 1 }, { gpu: "waits", cores: 1 })).toBeNull();
});

it("begins anew after a long rest", () => {
  expect(after({ cores: 1 }, ...times(50, {}), { cores: 1 })).toMatchObject({ from: 270, at: 270 });
});
