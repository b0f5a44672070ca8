import { hash } from "node:crypto";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { recordBuild, stateOfSources } from "./last-build.ts";
import { bundleManual } from "./manual/manual-bundle.ts";
import { notices } from "./notices.ts";
import { bundlePage } from "./page-bundle.ts";
import { bundleAgent, bundleApps, bundleProgram } from "./program-bundle.ts";
import { programs } from "./programs.ts";
import { writeFolder } from "./write-folder.ts";

/**
 * Writes what the package `ringrift` holds to `dist/` at the root, from the sources: `node release/build.ts`. All files lie side by side, as
 * the programs expect them.
 */
const root = join(import.meta.dirname, "..");
const source = (path: string): string => join(root, path);
/** What the demo makes its GPU hosts of. */
const captures = ["fixtures/capture.mjs", "fixtures/gpu-changes.json", "fixtures/xml/h100-sxm5-v13.xml"];

const sourcesBefore = stateOfSources();
const bundles = await Promise.all([
  bundlePage(),
  bundleApps(),
  bundleAgent(),
  bundleProgram({ "sqlite-worker": source("packages/history/src/store/sqlite-worker.ts") }),
  bundleProgram({ "writer/main": source("packages/daemon-supervisor/src/log/writer/main.ts") }),
  ...Object.entries(programs).map(([name, app]) =>
    bundleProgram({ [name]: source(`apps/${app}/src/main.ts`) }, false, { "./program.ts": `./${app}.js` }),
  ),
]);
const manual = bundleManual();
const files = new Map([
  ...bundles.flatMap(({ files }) => [...files]),
  ...captures.map((name) => [name, readFileSync(source(`packages/probes/${name}`), "utf8")] as const),
  ["manual.json", JSON.stringify(manual)],
  ["THIRD-PARTY-LICENSES.txt", notices(new Set(bundles.flatMap(({ packages }) => [...packages])))],
]);
// Builds share a version number. By this, `ringrift up` tells whether two are the same.
const deployed = globSync("deploy/{archive,systemd}/*", { cwd: root }).sort();
const shown = Object.values(manual.files).map((file) => file.source);
const content = [
  [...files].sort(),
  ...["package.json", ...deployed, ...shown].map((path) => readFileSync(source(path), "base64")),
];
files.set("build-id", hash("sha256", JSON.stringify(content)).slice(0, 16));
writeFolder(join(root, "dist"), files);
recordBuild(sourcesBefore);
