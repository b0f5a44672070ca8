import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

const root = join(import.meta.dirname, "..");
const manifest = (path: string): { name: string; devDependencies: object } =>
  JSON.parse(readFileSync(join(root, path), "utf8"));

it("depends on every app, because the image build installs only this package's dependencies", () => {
  const apps = globSync("apps/*/package.json", { cwd: root }).map((path) => manifest(path).name);
  const dependencies = Object.keys(manifest("release/package.json").devDependencies);
  expect(dependencies.filter((name) => name.startsWith("@ringrift/")).sort()).toEqual(apps.sort());
});
