import { expect, it } from "vitest";
import { changeLeaders } from "../harness/alerts/alert-changes.ts";

it("alerts keep id, beginning and acknowledgement when the leader changes, and when all servers start again", async () => {
  const { changed, toldAgain, answers } = await changeLeaders({ alerts: 20, acknowledged: 12, changes: 2 });
  expect({ changed, toldAgain }).toEqual({ changed: [], toldAgain: [] });
  expect(answers).toBeGreaterThan(0);
});
