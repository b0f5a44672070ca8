import { expect, it } from "vitest";
import { figures } from "./words.ts";

it.each([
  ["watts", 631, "631 W"],
  ["watts", 4310, "4.3 kW"],
  ["watts", 5.2e6, "5.2 MW"],
  ["diskRate", 0, "0 kB/s"],
  ["diskRate", 4e8, "400 MB/s"],
  ["networkRate", 2.275e9, "18.2 Gb/s"],
  ["networkRate", 4e11, "3,200 Gb/s"],
  ["gibibytes", 2 ** 20, "0 GiB"],
  ["gibibytes", 1.5 * 2 ** 30, "1.5 GiB"],
  ["ratio", 0, "0 %"],
] as const)("shows %s of %d as %s", (name, value, text) => {
  expect(figures[name](value).join(" ")).toBe(text);
});

it("shows no unknown value as a number", () => {
  for (const figure of Object.values(figures)) expect(figure(null)).toEqual(["unknown", ""]);
});
