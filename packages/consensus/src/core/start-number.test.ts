import { expect, it } from "vitest";
import { StartNumber } from "./start-number.ts";

it("a start takes the number after the newest that a server knows, once, however many servers name it", () => {
  const start = new StartNumber(1_000);
  start.exceed(1_000, 5_000);
  start.exceed(1_000, 5_000);
  expect(start.value).toBe(5_001);
  start.exceed(5_001, 7_000);
  expect(start.value).toBe(7_001);
});

it("a start whose connection had lasted keeps its number, so that it cannot push out its successor", () => {
  const start = new StartNumber(1_000);
  start.keep();
  start.exceed(1_000, 5_000);
  expect(start.value).toBe(1_000);
});

it("a number stays one that every frame can hold", () => {
  const start = new StartNumber(-5);
  expect(start.value).toBe(1);
  start.exceed(1, Number.MAX_SAFE_INTEGER);
  expect(start.value).toBe(1);
});
