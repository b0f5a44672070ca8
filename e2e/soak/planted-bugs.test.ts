import { expect, test } from "vitest";
import { plantedBugs } from "../simulation/planted-bugs.ts";
import { runCommand } from "../simulation/run-command.ts";

/** Shortcuts to a scenario that finds a rare bug. After a change to the generator, the search continues from there. */
const firstSeeds: Readonly<Record<string, number>> = {
  "missed-notification": 39,
  "silenced-reboot": 124,
  "ignored-cancellation": 295,
  "removed-manual-drain": 126,
  "repeated-notification": 34,
};

test.each(Object.entries(plantedBugs))(
  "random scenarios find the planted bug %s",
  async (name, { guarantee }) => {
    const output = await runCommand(`--plant ${name} --seed ${firstSeeds[name] ?? 1} --runs 300`);
    expect(output).toContain(`VIOLATION ${guarantee} `);
  },
);
