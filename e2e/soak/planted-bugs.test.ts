import { expect, test } from "vitest";
import { plantedBugs } from "../simulation/planted-bugs.ts";
import { runCommand } from "../simulation/run-command.ts";

test.each(Object.entries(plantedBugs))(
  "random scenarios find the planted bug %s",
  async (name, { guarantee }) => {
    expect(await runCommand(`--plant ${name} --seed 1 --runs 300`)).toContain(`VIOLATION ${guarantee} `);
  },
);
