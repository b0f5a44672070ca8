import {
  existsSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { RingRiftError } from "@ringrift/protocol";
import { type Changes, isThere, textOf } from "../host/changes.ts";
import { legacyProgram, type Places, systemPlaces } from "../host/install-paths.ts";
import { run, tryToRun } from "../host/run-command.ts";
import { buildOf, commands, versionOf, writeProgram } from "./archive.ts";

/** The folder of the program that runs now. This code lies in its `dist`. */
export const thisProgram: string = resolve(fileURLToPath(new URL("..", import.meta.url)));

export const ofDebian = "/usr/lib/ringrift";
/** Where systemd finds the commands of `npm install --global`, and they find Node. */
export const ofNpm: readonly string[] = ["/usr/local", "/usr"].map(
  (prefix) => `${prefix}/lib/node_modules/ringrift`,
);
const commandFolders = ["/usr/local/bin", "/usr/bin"];

/**
 * Sees to it that the commands of this host start the program that runs now, also for a service, which may not look into a home.
 * What a package manager has installed stays where it is. Any other copy is installed with its Node.
 *
 * @returns its folder, and whether that is new
 */
export function installProgram(
  places: Places,
  changes: Changes,
): { readonly folder: string; readonly isNew: boolean } {
  const { program, prefix } = places;
  const isOfNpm =
    ofNpm.includes(thisProgram) &&
    commandFolders.some((folder) => leadsTo(join(folder, "node"), process.execPath));
  if (thisProgram === ofDebian || isOfNpm) return { folder: thisProgram, isNew: false };
  if (places === systemPlaces && existsSync(join(ofDebian, "bin/ringrift")))
    throw new RingRiftError(
      "RingRift is installed as a Debian package, but you are running a different copy.",
      {
        code: "TWO_COPIES",
        nextStep: "Run /usr/bin/ringrift up. To switch to this copy, first run: sudo apt remove ringrift",
      },
    );
  const isNew = !isSameCopy(program);
  if (isNew)
    changes.make(`install RingRift ${versionOf(thisProgram)} and its Node.js runtime in ${program}`, () =>
      replaceCopy(program),
    );
  const links = linksOf(places).filter(({ link, target }) => !leadsTo(link, target));
  if (links.length > 0)
    changes.make(`link its commands into ${join(prefix, "bin")}`, () => {
      for (const { link, target } of links) replaceLink(link, target);
    });
  // Last, so that the commands work at every point of an interrupted migration.
  if (places === systemPlaces && !leadsTo(legacyProgram, program))
    changes.make(`link ${legacyProgram} to ${program}`, () => {
      rmSync(legacyProgram, { recursive: true, force: true });
      replaceLink(legacyProgram, program);
    });
  return { folder: program, isNew };
}

/** One copy on a host, so that people and systemd start the same. */
export function removeOtherCopies(kept: string, changes: Changes): void {
  const own = kept === systemPlaces.program ? [] : [legacyProgram, systemPlaces.program];
  const others = [...own, ...ofNpm].filter((folder) => folder !== kept && folder !== thisProgram);
  // In a dry run, those that the kept copy takes over still lead to the others.
  const taken = kept === systemPlaces.program ? linksOf(systemPlaces).map(({ link }) => link) : [];
  for (const folder of others)
    changes.remove(...linksInto(folder, systemPlaces).filter((link) => !taken.includes(link)), folder);
}

/** Older versions of systemd resolve a unit's command when they load it. That path must outlive the copy that it belonged to. */
export function keepCommand(path: string, program: string, changes: Changes): void {
  const name = commands.find((each) => each === basename(path));
  if (name === undefined || !commandFolders.includes(dirname(path)) || existsSync(path)) return;
  const target = join(program, ofNpm.includes(program) ? `dist/${name}.js` : `bin/${name}`);
  changes.make(`link ${path} to ${target}`, () => replaceLink(path, target));
}

/** The commands that start a copy. */
export function linksInto(folder: string, { prefix }: Places): readonly string[] {
  return [...new Set([join(prefix, "bin"), ...commandFolders])]
    .flatMap((each) => commands.map((name) => join(each, name)))
    .filter((link) => targetOf(link)?.startsWith(`${folder}/`));
}

function linksOf({ prefix, program }: Places): readonly { readonly link: string; readonly target: string }[] {
  const links = commands.map((name) => ({
    link: join(prefix, "bin", name),
    target: join(program, "bin", name),
  }));
  // The sudo of Red Hat does not look into /usr/local/bin.
  const pathOfSudo = /^Defaults\s+secure_path\s*=(.*)$/m.exec(textOf("/etc/sudoers") ?? "")?.[1];
  const isHidden = program === systemPlaces.program && pathOfSudo?.includes("/usr/local/bin") === false;
  return isHidden ? [...links, { link: "/usr/bin/ringrift", target: join(program, "bin/ringrift") }] : links;
}

/** The same build with the same Node, and no file of it is missing. */
function isSameCopy(folder: string): boolean {
  const node = statSync(join(folder, "bin/node"), { throwIfNoEntry: false });
  const files = [
    ...commands.map((name) => join("bin", name)),
    "CHANGELOG.md",
    ...["dist", "deploy", "docs"].flatMap((part) =>
      readdirSync(join(thisProgram, part), { recursive: true, encoding: "utf8" }).map((name) =>
        join(part, name),
      ),
    ),
  ];
  return (
    textOf(join(folder, "dist/build-id")) === buildOf(thisProgram) &&
    node?.size === statSync(process.execPath).size &&
    files.every((file) => existsSync(join(folder, file)))
  );
}

/** The old one goes only when the new one is whole, on the disk, and runs. */
function replaceCopy(folder: string): void {
  const [fresh, old] = [`${folder}.new`, `${folder}.old`];
  const clear = (): void => {
    for (const each of [fresh, old]) rmSync(each, { recursive: true, force: true });
  };
  clear();
  try {
    writeProgram(thisProgram, process.execPath, fresh);
    if (tryToRun(join(fresh, "bin/ringrift"), "--version") === null)
      throw new RingRiftError(`Node.js binary ${process.execPath} failed to run from ${dirname(folder)}.`, {
        code: "NODE_NOT_MOVABLE",
        nextStep: "Use install.sh, which bundles Node.js. See `ringrift manual install`.",
      });
    run("sync", "--file-system", fresh);
    if (isThere(folder)) renameSync(folder, old);
    renameSync(fresh, folder);
  } finally {
    clear();
  }
  // Where SELinux is on, systemd starts only files with the label of a program.
  tryToRun("restorecon", "-R", folder);
}

function replaceLink(link: string, target: string): void {
  mkdirSync(dirname(link), { recursive: true });
  rmSync(`${link}.new`, { force: true });
  symlinkSync(target, `${link}.new`);
  renameSync(`${link}.new`, link);
}

function leadsTo(link: string, target: string): boolean {
  return existsSync(link) && existsSync(target) && realpathSync(link) === realpathSync(target);
}

function targetOf(link: string): string | null {
  try {
    return resolve(dirname(link), readlinkSync(link));
  } catch {
    return null;
  }
}
