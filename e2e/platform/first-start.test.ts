import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { repository } from "../harness/releases/release.ts";

const run = promisify(execFile);

it.each([
  ["18", "9"],
  ["latest", "latest"],
])("the README's start command works in a fresh copy with Node %s and npm %s", async (node, npm) => {
  const { stdout } = await run("bash", [join(repository, "scripts/first-start.sh"), node, npm]);
  expect(stdout).toContain("first-start: with Node");
});

it("the README's test command installs its own tools without prompting", async () => {
  const home = mkdtempSync(join(tmpdir(), "ringrift-first-test-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  writeFileSync(join(home, ".npmrc"), "yes=false\n");
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(npm_|XDG_|VITEST)/i.test(name))),
    PATH: process.env.PATH?.split(":")
      .filter((directory) => !directory.includes("node_modules"))
      .join(":"),
    HOME: home,
    NO_COLOR: "1",
  };
  const script = 'git clone --quiet "$0" clone && cd clone && npx --yes pnpm@12 test smoke';
  const { stdout } = await run("sh", ["-c", script, repository], { cwd: home, env });
  expect(stdout).toMatch(/Tests +1 passed/);
});
