import { expect, it } from "vitest";
import { killWriters } from "../harness/history/history-kills.ts";

const kills = process.env.SYSTEM_TEST_LONG === "1" ? 200 : 8;

it("a program that is killed while it writes history loses no stored event and damages no file", async () => {
  const { damagedFiles, lostEvents, storedEvents } = await killWriters(kills);
  expect({ damagedFiles, lostEvents }).toEqual({ damagedFiles: 0, lostEvents: 0 });
  expect(storedEvents).toBeGreaterThanOrEqual(kills * 20);
});
