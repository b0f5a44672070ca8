import { expect, it } from "vitest";
import { CounterHistory } from "./counter-history.ts";

type Total = (minute: number) => number | null;
const every = (minutes: number) => (minute: number) => 505 + Math.floor(minute / minutes);

/** The minutes of a day at which the warning opens or clears. */
function changes(total: Total, perEvent = 1): number[] {
  const history = new CounterHistory();
  const found: number[] = [];
  for (let minute = 0; minute < 1440; minute += 1) {
    history.observe("link", total(minute), minute * 60, perEvent);
    const isOpen = history.recurring("link", "errors", minute * 60) !== null;
    if (isOpen !== (found.length % 2 === 1)) found.push(minute);
  }
  return found;
}

it.each([7, 20, 30, 60, 170])("warns steadily from the third event when they are %i minutes apart", (gap) => {
  expect(changes(every(gap))).toEqual([3 * gap]);
});

it.each<[string, Total]>([
  ["an old count", () => 505],
  ["a burst of 9 minutes", (minute) => 100 * Math.min(minute, 9)],
  ["2 bursts of 2 samples", (minute) => [5, 6, 70, 71].filter((at) => at <= minute).length],
  ["a reset", (minute) => (minute < 30 ? 505 : 0)],
  ["an event every 4 hours", every(240)],
  ["an intermittently unreadable count", (minute) => (minute % 20 === 0 ? null : 505)],
])("ignores %s", (_, total) => {
  expect(changes(total)).toEqual([]);
});

it("clears 3 hours after the last event, or at a reset", () => {
  expect(changes((minute) => every(20)(Math.min(minute, 100)))).toEqual([60, 280]);
  expect(changes((minute) => (minute < 90 ? every(20)(minute) : Number(minute > 100)))).toEqual([60, 90]);
});

it("counts events that happen during failed samples", () => {
  expect(changes((minute) => (minute % 10 === 0 ? null : every(20)(minute)))).toEqual([61]);
});

it("adds up errors only within an hour", () => {
  expect(changes((minute) => 2 * minute, 100)).toEqual([150]);
  expect(changes((minute) => minute, 100)).toEqual([]);
});

it("counts a sustained rate as one burst", () => {
  const history = new CounterHistory();
  for (let now = 0; now < 3600; now += 30) history.observeBurst("port", true, now);
  expect(history.recurring("port", "bursts", 3600)).toBeNull();
});

it("evicts the least recently sampled counter when it is full", () => {
  const history = new CounterHistory();
  for (const total of [0, 1]) for (const key of ["kept", "gone"]) history.observe(key, total, 0);
  for (let index = 0; index < 20_000; index += 1)
    for (const key of ["kept", String(index)]) history.observe(key, 1, 0);
  expect(["kept", "gone"].map((key) => history.increase(key, 60, 0))).toEqual([1, 0]);
});
