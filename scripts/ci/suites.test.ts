import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { expect, it } from "vitest";
import { repositoryRoot as cwd } from "../workspace.ts";
import { suites } from "./suites.ts";

const find = (glob: string): string[] =>
  globSync(glob, { cwd, exclude: (path) => ["node_modules", "dist"].includes(basename(path)) });
const read = (file: string): string => readFileSync(join(cwd, file), "utf8");

it("every test file belongs to exactly one Vitest project", () => {
  const listed: readonly { readonly file: string }[] = JSON.parse(
    execFileSync(join(cwd, "node_modules/.bin/vitest"), ["list", "--filesOnly", "--json"], {
      cwd,
      encoding: "utf8",
    }),
  );
  const projects = Map.groupBy(listed, ({ file }) => relative(cwd, file));
  const files = find("**/*.{test,spec}.{ts,tsx,mts,js,mjs}");
  expect(files).toContain("e2e/system/smoke.test.ts");
  const misplaced = files.filter((file) => projects.get(file)?.length !== 1);
  expect(misplaced, "Add each of these to one suite in scripts/ci/suites.ts").toEqual([]);
});

it("every pattern of a suite matches a file", () => {
  expect(suites.flatMap(({ include }) => include).filter((glob) => find(glob).length === 0)).toEqual([]);
});

it("the test script runs the suites of its tier", () => {
  const script: string = JSON.parse(read("package.json")).scripts.test;
  expect(script.match(/(?<=--project=)\S+/g)).toEqual(
    suites.flatMap(({ name, tier }) => (tier === "test" ? name : [])),
  );
});

it("e2e/README.md lists every suite", () => {
  const page = read("e2e/README.md");
  expect(suites.map(({ name }) => name).filter((name) => !page.includes(`\n| \`${name}\` |`))).toEqual([]);
});
