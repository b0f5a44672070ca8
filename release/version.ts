import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { asReleased } from "./changelog.ts";

/** `node release/version.ts` gives the package `ringrift`, the Helm chart, the Python client, the documented artifact names and the changelog the version that all others share. */
const root = join(import.meta.dirname, "..");
const path = join(root, "package.json");
const { version } = JSON.parse(readFileSync(join(root, "apps/cli/package.json"), "utf8"));
writeFileSync(path, readFileSync(path, "utf8").replace(/"version": "[^"]*"/, `"version": "${version}"`));
// The chart finds its image by it.
const chart = join(root, "deploy/kubernetes/Chart.yaml");
writeFileSync(chart, readFileSync(chart, "utf8").replace(/^(version|appVersion): .*/gm, `$1: ${version}`));
const python = join(root, "clients/python/pyproject.toml");
writeFileSync(python, readFileSync(python, "utf8").replace(/^version = .*/m, `version = "${version}"`));
const changelog = join(root, "CHANGELOG.md");
writeFileSync(changelog, asReleased(readFileSync(changelog, "utf8"), version));
for (const name of globSync(
  ["CONTRIBUTING.md", "docs/**/*.md", "deploy/ansible/*.yml", "deploy/container/Containerfile"],
  { cwd: root },
)) {
  const file = join(root, name);
  writeFileSync(
    file,
    readFileSync(file, "utf8").replace(/(?<=\bringrift(?:-[a-z]+)*[-_:])\d+\.\d+\.\d+/g, version),
  );
}
