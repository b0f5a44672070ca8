import { expect, it } from "vitest";
import { killWriters } from "../harness/history/history-kills.ts";

it("a program that is killed while it writes history loses no stored event and damages no file", async () => {
  const { damagedFiles, lostEvents, storedEvents } = await killWriters(8);
  expect({ damagedFiles, lostEvents }).toEqual({ damagedFiles: 0, lostEvents: 0 });
  expect(storedEvents).toBeGreaterThanOrEqual(8 * 20);
});
