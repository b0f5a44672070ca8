import { expect, it } from "vitest";
import { killLeaders } from "../harness/recovery/killed-leaders.ts";

it("drains every bad node once and lets each work again once, whenever leaders are killed", async () => {
  const { killed, twice, forgotten } = await killLeaders(200, 1);
  expect({ killed, twice, forgotten }).toEqual({ killed: 200, twice: [], forgotten: [] });
});
