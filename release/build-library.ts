import { execFileSync } from "node:child_process";
import { cpSync, globSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";

// Run in the folder of a library before it is packed, since Node runs no TypeScript below node_modules. It writes JavaScript and types to `dist/`.
const root = join(import.meta.dirname, "..");
const settings = "node_modules/.cache/tsconfig.json";

rmSync("dist", { recursive: true, force: true });
mkdirSync("node_modules/.cache", { recursive: true });
writeFileSync(
  settings,
  JSON.stringify({
    extends: join(root, "tsconfig.base.json"),
    // `pnpm typecheck` checks all packages at once.
    compilerOptions: { rootDir: resolve("src"), outDir: resolve("dist"), noCheck: true },
    files: globSync("src/**/*.ts", { exclude: ["**/*.test.*", "src/page"] }).map((file) => resolve(file)),
  }),
);
execFileSync(join(root, "node_modules/.bin/tsc"), ["--project", settings], { stdio: "inherit" });
// `readTrainerModule()` reads the Python client from its own directory.
for (const file of globSync("dist/**/trainer-module.js"))
  cpSync(join(root, "clients/python/ringrift.py"), join(dirname(file), "ringrift.py"));
