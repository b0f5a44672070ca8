import { expect, it } from "vitest";
import { killServers } from "../harness/history/event-kills.ts";

it("servers that are killed again and again lose no event, and a reader who follows them misses none", async () => {
  const { events, damagedFiles, lost, repeated, notRead } = await killServers(4);
  expect({ damagedFiles, lost, repeated, notRead }).toEqual({
    damagedFiles: 0,
    lost: [],
    repeated: [],
    notRead: [],
  });
  expect(events).toBeGreaterThan(50);
});
