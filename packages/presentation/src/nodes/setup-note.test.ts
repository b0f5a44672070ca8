import { expect, it } from "vitest";
import { setupNote, unmonitoredSources } from "./setup-note.ts";

it("lists each known source once, and ignores anything else that an agent sends", () => {
  const values = [["host processes"], ["kernel log"], ["kernel log", 7, "constructor"], "drive health", null];
  const checks = values.map((notMonitored) => ({ details: { notMonitored } }));
  expect(unmonitoredSources(checks)).toEqual(["kernel log", "host processes"]);
});

it("makes one note for all nodes", () => {
  expect(setupNote([[], []])).toBeUndefined();
  expect(setupNote([["kernel log"]])?.title).toBe("Not monitored: kernel log");
  expect(setupNote([["host processes"], [], ["kernel log"]])?.title).toBe(
    "Not monitored: kernel log, host processes (2 of 3 nodes)",
  );
});
