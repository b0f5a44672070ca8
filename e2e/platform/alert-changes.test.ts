import { expect, it } from "vitest";
import { changeLeaders } from "../harness/alerts/alert-changes.ts";

const size =
  process.env.SYSTEM_TEST_LONG === "1"
    ? { alerts: 500, acknowledged: 300, changes: 20 }
    : { alerts: 20, acknowledged: 12, changes: 2 };

it("alerts keep id, beginning and acknowledgement when the leader changes, and when all servers start again", async () => {
  const { changed, toldAgain, answers } = await changeLeaders(size);
  expect({ changed, toldAgain }).toEqual({ changed: [], toldAgain: [] });
  expect(answers).toBeGreaterThan(0);
});
