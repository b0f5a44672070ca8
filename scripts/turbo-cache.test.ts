import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { repositoryRoot, workspacePackages } from "./workspace.ts";

// The manifests of this repository, without their sources.
const copy = mkdtempSync(join(tmpdir(), "ringrift-turbo-"));
afterAll(() => rmSync(copy, { recursive: true }));
const folders = [".", "release", "scripts", ...workspacePackages(repositoryRoot).map((item) => item.folder)];
const manifests = folders.map((folder) => `${folder}/package.json`);
for (const file of ["turbo.json", "pnpm-lock.yaml", "pnpm-workspace.yaml", ...manifests])
  cpSync(join(repositoryRoot, file), join(copy, file));

/** Turbo repeats the result of a task as long as its hash is the same. */
function hashes(): ReadonlyMap<string, string> {
  const plan = execFileSync(
    join(repositoryRoot, "node_modules/.bin/turbo"),
    ["run", "test", "build", "--dry=json"],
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

it.each([
  ["packages/protocol/src/new.ts", ["orchestrator#test", "health-server#test", "scorer#build"], []],
  ["packages/probes/fixtures/new.xml", ["node-agent#test", "local#test"], ["scorer#test"]],
  ["packages/mesh/README.md", ["mesh#test", "health-server#test"], ["overview#test"]],
  ["docs/new.md", ["health-server#test"], ["node-agent#test"]],
  ["apps/health-server/src/new.ts", ["cli#test"], ["node-agent#test"]],
  ["clients/python/ringrift.py", ["probes#build", "node-agent#test"], []],
  ["release/new.ts", ["cli#test", "dashboard#build"], []],
])("after a change of %s, turbo runs %j again, and keeps the result of %j", (file, again, kept) => {
  const before = hashes();
  mkdirSync(dirname(join(copy, file)), { recursive: true });
  writeFileSync(join(copy, file), "changed");
  const after = hashes();
  expect([...again, ...kept].filter((task) => after.get(task) !== before.get(task))).toEqual(again);
});
