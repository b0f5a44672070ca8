import { expect, it } from "vitest";
import { historyDamage } from "./history-damage.ts";

const at = 1_800_000_000;
const day = 86_400;

it.each([
  [{ since: at, isLoss: true, isPending: true }, 3 * day, "until they have been copied"],
  [{ since: at, isLoss: true, isPending: false }, day - 1, "No reachable server"],
  [{ since: at, isLoss: true, isPending: false }, day, null],
  [{ since: 0, isLoss: false, isPending: false }, 90, "have been restored"],
  [{ since: 0, isLoss: false, isPending: false }, 180, null],
])("describes the state %j, %d s after the damage", (state, age, text) => {
  const found = historyDamage({ state, damage: { at, description: "" } }, at + age);
  expect(found?.evidence ?? null).toEqual(text && expect.stringContaining(text));
});

it("reports no damage on a new server", () => {
  expect(
    historyDamage({ state: { since: at, isLoss: false, isPending: true }, damage: null }, at),
  ).toBeNull();
});
