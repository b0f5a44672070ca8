import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { rewritePackedLinks } from "../release/packed-links.ts";
import {
  type Manifest,
  readManifest,
  repositoryRoot,
  type WorkspacePackage,
  workspacePackages,
} from "./workspace.ts";

/** The packages that others can use, by name. */
export const packable: ReadonlyMap<string, WorkspacePackage> = new Map(
  workspacePackages(repositoryRoot)
    .filter(({ manifest }) => manifest.private !== true)
    .map((item) => [item.manifest.name, item]),
);

const manifestOf = (name: string): Manifest | undefined => packable.get(name)?.manifest;
const directoryOf = (name: string): string => join(repositoryRoot, packable.get(name)?.folder ?? name);
/** A program is joined with all that it needs. */
const isProgram = (name: string): boolean => manifestOf(name)?.bin !== undefined;
const fileOf = (name: string): string => `ringrift-${basename(name)}-${manifestOf(name)?.version}.tgz`;

/** A package first, then ours that it needs, directly or not. */
export function withSiblings(name: string): readonly string[] {
  const needed = isProgram(name) ? [] : Object.keys(manifestOf(name)?.dependencies ?? {});
  return [...new Set([name, ...needed.filter((other) => packable.has(other)).flatMap(withSiblings)])];
}

export function buildLibraries(names: readonly string[]): void {
  const libraries = [...new Set(names.flatMap(withSiblings))].filter((name) => !isProgram(name));
  // Turbo restores a build from its cache beside the files of another one.
  for (const name of libraries) rmSync(join(directoryOf(name), "dist"), { recursive: true, force: true });
  const filters = libraries.map((name) => `--filter=${name}`);
  if (filters.length > 0) run(repositoryRoot, "pnpm", "run", "turbo", "build", ...filters);
}

/**
 * A tarball with the `bundled` siblings inside. Other people's packages stay outside, so that a user and we share one zod or hono. Only the outer
 * manifest names them: npm would take what an inner one names for a part of the tarball, and not install it.
 *
 * @param work Keeps the tarballs of siblings from one call to the next.
 * @returns its path
 */
export function packPackage(
  name: string,
  bundled: readonly string[],
  destination: string,
  work: string,
): string {
  const folder = join(work, basename(name));
  const own = unpack(name, folder, work);
  const inner = bundled.map((other) => unpack(other, join(folder, "node_modules", other), work));
  if (!isProgram(name))
    writeManifest(folder, {
      ...readManifest(join(folder, "package.json")),
      dependencies: Object.assign({}, ...[own, ...inner].map(({ dependencies }) => dependencies)),
      bundleDependencies: bundled.length > 0 ? bundled : undefined,
    });
  // pnpm starts much faster, but its default linker cannot bundle dependencies. npm also keeps the file modes of a program.
  run(
    folder,
    bundled.length > 0 || isProgram(name) ? "npm" : "pnpm",
    "pack",
    "--pack-destination",
    destination,
  );
  return join(destination, fileOf(name));
}

/** A program reads the manual and its files beside its `dist`, as in the package `ringrift`. */
function addManual(folder: string): void {
  const parts = ["docs", "deploy", "CHANGELOG.md"];
  for (const part of parts) cpSync(join(repositoryRoot, part), join(folder, part), { recursive: true });
  writeManifest(folder, { ...readManifest(join(folder, "package.json")), files: ["dist", ...parts] });
}

/** @returns the manifest as pnpm wrote it. The unpacked one has no dependencies and no scripts. */
function unpack(name: string, folder: string, work: string): Manifest {
  const tarball = join(work, fileOf(name));
  if (!existsSync(tarball)) run(directoryOf(name), "pnpm", "pack", "--pack-destination", work);
  mkdirSync(folder, { recursive: true });
  run(folder, "tar", "--extract", "--file", tarball, "--strip-components=1", "--no-same-owner");
  const manifest = readManifest(join(folder, "package.json"));
  const { dependencies: _, devDependencies: __, scripts: ___, ...rest } = manifest;
  writeManifest(folder, rest);
  if (isProgram(name)) addManual(folder);
  rewritePackedLinks(folder, relative(repositoryRoot, directoryOf(name)));
  return manifest;
}

function writeManifest(folder: string, manifest: object): void {
  writeFileSync(join(folder, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
}

/** What a command says matters only where it fails. */
function run(cwd: string, command: string, ...args: readonly string[]): void {
  const { status, stdout, stderr, error } = spawnSync(command, args, { cwd, encoding: "utf8" });
  if (status !== 0) throw new Error(`${command} ${args.join(" ")} failed.\n${error ?? stdout + stderr}`);
}
