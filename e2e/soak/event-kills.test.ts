import { expect, it } from "vitest";
import { killServers } from "../harness/history/event-kills.ts";

const kills = process.env.SYSTEM_TEST_LONG === "1" ? 100 : 4;

it("servers that are killed again and again lose no event, and a reader who follows them misses none", async () => {
  const { events, damagedFiles, lost, repeated, notRead } = await killServers(kills);
  expect({ damagedFiles, lost, repeated, notRead }).toEqual({
    damagedFiles: 0,
    lost: [],
    repeated: [],
    notRead: [],
  });
  expect(events).toBeGreaterThan(50);
}, 1_200_000);
