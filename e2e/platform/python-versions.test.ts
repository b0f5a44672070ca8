import { expect, it } from "vitest";
import { startCommand } from "../harness/cluster/program.ts";
import { repository } from "../harness/releases/release.ts";
import { condaPrograms } from "../harness/services/conda.ts";

// Python versions differ in when they free a loop and run a signal handler.
it.each(["3.8", "3.14"])("ringrift.py passes its tests with Python %s", async (version) => {
  const script =
    'cd "$0" && python3 --version && node_modules/.bin/vitest run --maxWorkers=1 ranks/ringrift. python-client.integration';
  const tests = startCommand("sh", ["-c", script, repository], {
    PATH: `${condaPrograms(`python${version}`)}:${process.env.PATH}`,
  });
  expect(await tests.exited, tests.output()).toBe(0);
  expect(tests.output()).toContain(`Python ${version}.`);
  expect(tests.output()).toMatch(/Test Files +2 passed/);
});
