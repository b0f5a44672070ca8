import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";

it("the Python client passes its own tests", () => {
  const cwd = join(import.meta.dirname, "../clients/python");
  const { status, stderr, error } = spawnSync("python3", ["-B", "-m", "unittest"], { cwd, encoding: "utf8" });
  expect(status, error?.message ?? stderr).toBe(0);
  // Before Python 3.12, finding no tests is a success.
  expect(stderr).toMatch(/^Ran [1-9]/m);
});
