import { expect, test } from "vitest";
import { runCommand } from "../simulation/run-command.ts";

test("the scenarios of seeds 111 to 150 keep and exercise every guarantee", async () => {
  const output = await runCommand("--seed 111 --runs 40");
  expect(output).toContain("40 scenarios passed");
  expect(output).toContain("operator's cancel after order");
  for (const guarantee of [1, 2, 3, 4, 5, 6, 7, 8, 9])
    expect(output).toMatch(new RegExp(`^ *\\d+  ${guarantee} `, "m"));
}, 1_200_000);

test.each([
  ["--restarts --seed 6 --runs 10", "restarts finished by another leader"],
  ["--scheduler --seed 1 --runs 4", "low capacity"],
  ["--fabric --seed 1 --runs 4", "failed ports"],
])("the scenarios of %s keep every guarantee", async (options, situation) => {
  const output = await runCommand(options);
  expect(output).toContain("scenarios passed");
  expect(output).toContain(situation);
});
