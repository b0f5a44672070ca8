import { expect, test } from "vitest";
import { editedSources, plantedBugs } from "./planted-bugs.ts";
import { runCommand } from "./run-command.ts";

test("the scenarios of seeds 111 to 118 keep every guarantee", async () => {
  expect(await runCommand("--seed 111 --runs 8")).toContain("8 scenarios passed");
});

test.each(Object.entries(plantedBugs))("the bug %s can still be planted", (_, bug) => {
  expect(editedSources(bug).size).toBe(bug.edits.length);
});
