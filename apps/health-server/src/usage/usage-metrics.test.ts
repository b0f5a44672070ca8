import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { usageFamilies } from "./usage-metrics.ts";

it("exports every released usage counter", () => {
  const file = new URL("../../../../e2e/released/names.json", import.meta.url);
  const released: string = JSON.parse(readFileSync(file, "utf8")).usageMetrics.server;
  expect(usageFamilies(new Map()).map(({ name }) => name)).toEqual(
    expect.arrayContaining(released.split(" ")),
  );
});
