import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { archiveName, checksum, installScript, tarArguments, versionOf } from "@ringrift/installer/archive";
import { releasedPackage } from "./released.ts";

export const repository: string = fileURLToPath(new URL("../../..", import.meta.url));
export const version: string = versionOf(repository);
export const laterVersion = "99.0.0";
export const releaseName: string = `ringrift-${version}`;
/** What `pack:all` has built. */
export const release: string = join(repository, releaseName);

/** The Markdown source of a manual page. With a wildcard, each matching page starts a new section. */
export function manualText(page: string): string {
  const paths = globSync(`docs/*/${page}.md`, { cwd: repository });
  if (paths.length === 0) throw new Error(`The manual has no page ${page}`);
  return paths.map((path) => readFileSync(join(repository, path), "utf8")).join("\n## ");
}

/** The commands below a heading of a page of the manual, block by block and as they stand there. */
export function commandsOf(page: string, heading: string): readonly string[] {
  const sections = manualText(page).split(/^## /m);
  const section = sections.find((text) => text.startsWith(heading));
  if (section === undefined) throw new Error(`${page} has no heading ${heading}`);
  return [...section.matchAll(/^```sh\n([\s\S]*?)^```$/gm)].map(([, block = ""]) => block);
}

/** The line for a host that has nothing, in what `ringrift up` has printed. */
export function lineIn(printed: string): string {
  const line = /^ +(f=.*?)\r?$/m.exec(printed)?.[1];
  if (line === undefined) throw new Error(`There is no line for other hosts in: ${printed}`);
  return line;
}

/** Unpacks an archive of the release into a new folder, which the caller removes. */
export function unpackArchive(processor: string): string {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-archive-"));
  execFileSync("tar", ["-xzf", join(release, archiveName(repository, processor)), "-C", folder]);
  return folder;
}

/** Makes a folder with today's programs as `laterVersion`, for this processor alone. The caller removes it. */
export function laterRelease(): string {
  const folder = unpackArchive(process.arch);
  const program = join(folder, "ringrift");
  const manifest = join(program, "package.json");
  writeFileSync(
    manifest,
    readFileSync(manifest, "utf8").replace(/"version": ".*?"/, `"version": "${laterVersion}"`),
  );
  writeFileSync(join(program, "dist/build-id"), "0".repeat(16));
  return repack(folder);
}

/** Makes a directory with the archive and `install.sh` of the last release, for this architecture. The caller removes it. */
export function previousRelease(): string {
  const folder = unpackArchive(process.arch);
  const program = join(folder, "ringrift");
  for (const part of ["dist", "deploy", "docs"]) rmSync(join(program, part), { recursive: true });
  execFileSync("tar", ["-xzf", releasedPackage, "--strip-components=1", "-C", program]);
  return repack(folder);
}

function repack(folder: string): string {
  const program = join(folder, "ringrift");
  const archive = join(folder, archiveName(program, process.arch));
  execFileSync("tar", ["--use-compress-program=gzip -1", "-cf", ...tarArguments(program, archive).slice(1)]);
  writeFileSync(
    join(folder, "install.sh"),
    installScript(program, { [process.arch]: checksum(archive) }, ""),
  );
  rmSync(program, { recursive: true });
  return folder;
}
