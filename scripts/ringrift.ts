// `bin/ringrift VERB` runs the programs of this checkout as the package `ringrift` brings them.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { keepProgramsCurrent } from "../release/last-build.ts";
import { onLauncherGone } from "./launchers.ts";
import { repositoryRoot } from "./workspace.ts";

const main = join(repositoryRoot, "dist/ringrift.js");

try {
  keepProgramsCurrent();
} catch {
  // The build has said why. A source that is half written, or a checkout of another user, must not keep anybody from asking the cluster.
  if (!existsSync(main) || ["start", "demo"].includes(process.argv[2] ?? "")) process.exit(1);
  console.error("Build failed. Running the previous build instead.");
}
onLauncherGone(() => process.kill(process.pid, "SIGTERM"));
// As npm sets them: with these the programs know what people type here.
process.env.npm_package_name = "ringrift";
process.env.npm_package_json = join(repositoryRoot, "package.json");
process.argv = [process.execPath, main, ...process.argv.slice(2)];
await import(main);
