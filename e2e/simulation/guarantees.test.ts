import { expect, test } from "vitest";
import { editedSources, plantedBugs } from "./planted-bugs.ts";
import { runCommand } from "./run-command.ts";

test("the scenarios of seeds 111 to 150 keep and exercise every guarantee", async () => {
  const output = await runCommand("--seed 111 --runs 40");
  expect(output).toContain("40 scenarios passed");
  expect(output).toContain("operator's cancel after order");
  for (const guarantee of [1, 2, 3, 4, 5, 6, 7, 8, 9])
    expect(output).toMatch(new RegExp(`^ *\\d+  ${guarantee} `, "m"));
});

test("the restart scenarios of seeds 6 to 15 keep every guarantee", async () => {
  const output = await runCommand("--restarts --seed 6 --runs 10");
  expect(output).toContain("10 scenarios passed");
  expect(output).toContain("restarts finished by another leader");
});

test.each(Object.entries(plantedBugs))("the bug %s can still be planted", (_, bug) => {
  expect(editedSources(bug).size).toBe(bug.edits.length);
});
