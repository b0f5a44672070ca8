import { expect, test } from "vitest";
import { createFlapping, damp, type Flapping } from "./flapping.ts";

const startMs = 1.8e9;

/** A member that is down and back for three seconds each, and how often its shown state changed. */
function flap(flapping: Flapping, minutes: number): { readonly changes: number; readonly now: number } {
  let [changes, now, shown] = [0, startMs, "alive"];
  const show = (state: string): void => {
    if (state !== shown) changes += 1;
    shown = state;
  };
  while (now < startMs + minutes * 60_000) {
    show(damp(flapping, "suspect", now));
    show(damp(flapping, "down", now + 1_500));
    show(damp(flapping, "alive", now + 3_000));
    now += 6_000;
  }
  return { changes, now };
}

test("a member that is down and back for ten minutes changes its state for one, and stays suspect then", () => {
  expect(flap(createFlapping(), 10).changes).toBe(30);
});

test("it is alive again after a minute without absence", () => {
  const flapping = createFlapping();
  const { now } = flap(flapping, 2);
  expect(damp(flapping, "alive", now + 50_000)).toBe("suspect");
  expect(damp(flapping, "alive", now + 60_000)).toBe("alive");
});

test("a long absence is still shown as down", () => {
  const flapping = createFlapping();
  const { now } = flap(flapping, 2);
  expect(damp(flapping, "down", now)).toBe("suspect");
  expect(damp(flapping, "down", now + 29_000)).toBe("suspect");
  expect(damp(flapping, "down", now + 30_000)).toBe("down");
});

test("nine returns in a minute are shown as they are, and a member that left at any time", () => {
  const flapping = createFlapping();
  for (let now = startMs; now < startMs + 54_000; now += 6_000) {
    expect(damp(flapping, "down", now)).toBe("down");
    expect(damp(flapping, "alive", now + 3_000)).toBe("alive");
  }
  const { now } = flap(flapping, 2);
  expect(damp(flapping, "left", now)).toBe("left");
  expect(damp(flapping, "alive", now + 1_000)).toBe("alive");
});
