import { execFileSync } from "node:child_process";
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { repositoryRoot, workspacePackages } from "./workspace.ts";

// The manifests of this repository, without their sources.
const copy = mkdtempSync(join(tmpdir(), "ringrift-turbo-"));
afterAll(() => rmSync(copy, { recursive: true }));
const folders = [".", "release", "scripts", ...workspacePackages(repositoryRoot).map((item) => item.folder)];
const manifests = folders.map((folder) => `${folder}/package.json`);
for (const file of [".gitignore", "turbo.json", "pnpm-lock.yaml", "pnpm-workspace.yaml", ...manifests])
  cpSync(join(repositoryRoot, file), join(copy, file));

// As in a checkout, turbo asks Git for the list of files.
const git = (...args: string[]): unknown => execFileSync("git", args, { cwd: copy, stdio: "pipe" });
for (const file of ["README.md", "biome.json", "e2e/old.ts"]) writeFileSync(join(copy, file), "");
git("init");
git("add", ".");
git(
  "-c",
  "user.name=test",
  "-c",
  "user.email=test@example.org",
  "commit",
  "--no-gpg-sign",
  "--no-verify",
  "--message=Start",
);

const codeChecks = ["//#layering", "//#lint", "//#typecheck"];
const docsChecks = ["//#docs:check", "//#bundle"];
const checks = [...codeChecks, ...docsChecks];

/** Turbo repeats the result of a task as long as its hash is the same. */
function hashes(): ReadonlyMap<string, string> {
  const plan = execFileSync(
    join(repositoryRoot, "node_modules/.bin/turbo"),
    ["run", "test", "build", ...checks, "--dry=json"],
    {
      cwd: copy,
      env: { ...process.env, TURBO_TELEMETRY_DISABLED: "1", TURBO_NO_UPDATE_NOTIFIER: "1" },
      encoding: "utf8",
      stdio: "pipe",
    },
  );
  const { tasks } = JSON.parse(plan) as { readonly tasks: readonly { taskId: string; hash: string }[] };
  return new Map(tasks.map(({ taskId, hash }) => [taskId.replace("@ringrift/", ""), hash]));
}

let current = hashes();

/** The tasks whose hash has changed since the previous call. */
function invalidated(tasks: readonly string[]): string[] {
  const previous = current;
  current = hashes();
  return tasks.filter((task) => current.get(task) !== previous.get(task));
}

it.each([
  [
    "packages/protocol/src/new.ts",
    ["orchestrator#test", "health-server#test", "scorer#build", ...checks],
    [],
  ],
  ["packages/probes/fixtures/new.xml", ["node-agent#test", "local#test", "probes-gpu#test"], []],
  ["packages/mesh/README.md", ["mesh#test", "health-server#test"], ["overview#test"]],
  ["docs/new.md", ["health-server#test"], ["node-agent#test"]],
  ["apps/health-server/src/new.ts", ["cli#test"], ["node-agent#test"]],
  ["clients/python/ringrift.py", ["probes#build", "node-agent#test"], []],
  ["README.md", docsChecks, codeChecks],
  [".changeset/new.md", docsChecks, []],
  ["biome.json", checks, ["scorer#build"]],
  ["pnpm-lock.yaml", ["scorer#build", ...checks], []],
  ["packages/scorer/dist/index.js", [], ["scorer#build", ...checks]],
  ["release/new.ts", ["cli#test", "dashboard#build"], []],
])("after a change of %s, turbo runs %j again, and keeps the result of %j", (file, again, kept) => {
  mkdirSync(dirname(join(copy, file)), { recursive: true });
  appendFileSync(join(copy, file), "# changed\n");
  expect(invalidated([...again, ...kept])).toEqual(again);
});

it("turbo repeats every check after a file is deleted", () => {
  rmSync(join(copy, "e2e/old.ts"));
  expect(invalidated(checks)).toEqual(checks);
});
