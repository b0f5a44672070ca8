import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { buildLibraries, packable, packPackage, withSiblings } from "./library-tarball.ts";

const usage = `Usage: pnpm pack:library NAME... [--to DIRECTORY] [--together]

Pack each library as a standalone tarball that bundles its RingRift dependencies.
  --to DIRECTORY  Output directory (default: current directory)
  --together      Pack dependencies as separate tarballs, so that several libraries can share them.
                  Pass all tarballs to one "npm install".

Names: ${[...packable.keys()].map((name) => basename(name)).join(", ")}`;

function refuse(problem: string): never {
  console.error(`${problem}\n\n${usage}`);
  process.exit(64);
}

function readArguments() {
  try {
    return parseArgs({
      args: process.argv.slice(2).filter((word) => word !== "--"),
      options: {
        to: { type: "string", default: "." },
        together: { type: "boolean", default: false },
        help: { type: "boolean", short: "h", default: false },
      },
      allowPositionals: true,
    });
  } catch (error) {
    refuse((error as Error).message);
  }
}

const { values, positionals } = readArguments();
if (values.help) {
  console.log(usage);
  process.exit(0);
}
// `scorer`, `@ringrift/scorer` and `packages/scorer/` are the same.
const names = [...new Set(positionals.map((word) => `@ringrift/${basename(word)}`))];
const unknown = names.find((name) => !packable.has(name));
if (unknown !== undefined) refuse(`Unknown package: ${unknown}.`);
if (names.length === 0) refuse("Specify a package.");

// pnpm runs us in the root, wherever the command was typed.
const destination = resolve(process.env.INIT_CWD ?? ".", values.to);
mkdirSync(destination, { recursive: true });
buildLibraries(names);
const work = mkdtempSync(join(tmpdir(), "ringrift-library-"));
try {
  for (const name of values.together ? new Set(names.flatMap(withSiblings)) : names) {
    const bundled = values.together ? [] : withSiblings(name).slice(1);
    console.log(packPackage(name, bundled, destination, work));
  }
} finally {
  rmSync(work, { recursive: true, force: true });
}
