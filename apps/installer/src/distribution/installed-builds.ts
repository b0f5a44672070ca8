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
import { type Changes, entryExists, textOf } from "../host/changes.ts";
import { type InstallPaths, legacyInstallDir, systemPaths } from "../host/install-paths.ts";
import { run, tryToRun } from "../host/run-command.ts";
import { isOlderThan, type Service } from "../systemd/services.ts";
import { buildOf, commands, versionOf, writeInstallation } from "./archive.ts";

/** The installation that this process runs from. This code is in its `dist` directory. */
export const runningInstallDir: string = resolve(fileURLToPath(new URL("..", import.meta.url)));

export const debianInstallDir = "/usr/lib/ringrift";
/** The locations of `npm install --global` in which systemd finds both the commands and Node.js. */
export const npmInstallDirs: readonly string[] = ["/usr/local", "/usr"].map(
  (prefix) => `${prefix}/lib/node_modules/ringrift`,
);
const binDirectories = ["/usr/local/bin", "/usr/bin"];

/**
 * Makes this host's commands start the running build, also for services, which cannot read home directories. A package
 * manager's installation stays in place. Any other is copied along with its Node.js.
 *
 * @returns the installation directory, and whether it changed
 */
export function installBuild(
  paths: InstallPaths,
  changes: Changes,
): { readonly directory: string; readonly isNew: boolean } {
  const { installDir, prefix } = paths;
  if (isPackage()) return { directory: runningInstallDir, isNew: false };
  if (paths === systemPaths && existsSync(join(debianInstallDir, "bin/ringrift")))
    throw new RingRiftError(
      "RingRift is installed as a Debian package, but you are running a different copy.",
      {
        code: "TWO_COPIES",
        nextStep: "Run /usr/bin/ringrift up. To switch to this copy, first run: sudo apt remove ringrift",
      },
    );
  const isNew = !isSameCopy(installDir);
  if (isNew)
    changes.make(
      `install RingRift ${versionOf(runningInstallDir)} and its Node.js runtime in ${installDir}`,
      () => replaceCopy(installDir),
    );
  const links = linksOf(paths).filter(({ link, target }) => !resolvesTo(link, target));
  if (links.length > 0)
    changes.make(`link its commands into ${join(prefix, "bin")}`, () => {
      for (const { link, target } of links) replaceLink(link, target);
    });
  return { directory: installDir, isNew };
}

/** Whether this run replaces the build on this host. A package manager has already replaced the files, but not the processes. */
export function replacesBuild({ installDir }: InstallPaths, units: readonly Service[]): boolean {
  if (!isPackage()) return textOf(join(installDir, "dist/build-id")) !== buildOf(runningInstallDir);
  const buildFile = join(runningInstallDir, "dist/build-id");
  return units.some((unit) => unit.isEnabled && isOlderThan(unit, [buildFile]));
}

function isPackage(): boolean {
  const isNpm =
    npmInstallDirs.includes(runningInstallDir) &&
    binDirectories.some((directory) => resolvesTo(join(directory, "node"), process.execPath));
  return isNpm || runningInstallDir === debianInstallDir;
}

/** Leaves one installation on the host, so that users and systemd start the same build. */
export function removeOtherCopies(kept: string, changes: Changes): void {
  const own = kept === systemPaths.installDir ? [] : [legacyInstallDir, systemPaths.installDir];
  const others = [...own, ...npmInstallDirs].filter(
    (directory) => directory !== kept && directory !== runningInstallDir,
  );
  // In a dry run, the symlinks that the kept installation takes over still point to the others.
  const taken = kept === systemPaths.installDir ? linksOf(systemPaths).map(({ link }) => link) : [];
  for (const directory of others)
    changes.remove(...linksInto(directory, systemPaths).filter((link) => !taken.includes(link)), directory);
}

/** Older versions of systemd resolve a unit's command when they load it. That path must outlive the copy that it belonged to. */
export function keepCommand(path: string, installDir: string, changes: Changes): void {
  const name = commands.find((each) => each === basename(path));
  if (name === undefined || !binDirectories.includes(dirname(path)) || existsSync(path)) return;
  const target = join(installDir, npmInstallDirs.includes(installDir) ? `dist/${name}.js` : `bin/${name}`);
  changes.make(`link ${path} to ${target}`, () => replaceLink(path, target));
}

/** The command symlinks that point into an installation. */
export function linksInto(directory: string, { prefix }: InstallPaths): readonly string[] {
  return [...new Set([join(prefix, "bin"), ...binDirectories])]
    .flatMap((each) => commands.map((name) => join(each, name)))
    .filter((link) => targetOf(link)?.startsWith(`${directory}/`));
}

function linksOf({
  prefix,
  installDir,
}: InstallPaths): readonly { readonly link: string; readonly target: string }[] {
  const links = commands.map((name) => ({
    link: join(prefix, "bin", name),
    target: join(installDir, "bin", name),
  }));
  // On Red Hat, sudo does not search /usr/local/bin.
  const sudoPath = /^Defaults\s+secure_path\s*=(.*)$/m.exec(textOf("/etc/sudoers") ?? "")?.[1];
  const isHidden = installDir === systemPaths.installDir && sudoPath?.includes("/usr/local/bin") === false;
  return isHidden
    ? [...links, { link: "/usr/bin/ringrift", target: join(installDir, "bin/ringrift") }]
    : links;
}

/** Whether it has the same build and Node.js, with no missing files. */
function isSameCopy(directory: string): boolean {
  const node = statSync(join(directory, "bin/node"), { throwIfNoEntry: false });
  const files = [
    ...commands.map((name) => join("bin", name)),
    "CHANGELOG.md",
    ...["dist", "deploy", "docs"].flatMap((part) =>
      readdirSync(join(runningInstallDir, part), { recursive: true, encoding: "utf8" }).map((name) =>
        join(part, name),
      ),
    ),
  ];
  return (
    textOf(join(directory, "dist/build-id")) === buildOf(runningInstallDir) &&
    node?.size === statSync(process.execPath).size &&
    files.every((file) => existsSync(join(directory, file)))
  );
}

/** The old installation is removed only after the new one is complete, synced and known to run. */
function replaceCopy(directory: string): void {
  const [fresh, old] = [`${directory}.new`, `${directory}.old`];
  const clear = (): void => {
    for (const each of [fresh, old]) rmSync(each, { recursive: true, force: true });
  };
  clear();
  try {
    writeInstallation(runningInstallDir, process.execPath, fresh);
    if (tryToRun(join(fresh, "bin/ringrift"), "--version") === null)
      throw new RingRiftError(
        `Node.js binary ${process.execPath} failed to run from ${dirname(directory)}.`,
        {
          code: "NODE_NOT_MOVABLE",
          nextStep: "Use install.sh, which bundles Node.js. See `ringrift manual install`.",
        },
      );
    run("sync", "--file-system", fresh);
    if (entryExists(directory)) renameSync(directory, old);
    renameSync(fresh, directory);
  } finally {
    clear();
  }
  // With SELinux, systemd starts only files that are labeled as executables.
  tryToRun("restorecon", "-R", directory);
}

function replaceLink(link: string, target: string): void {
  mkdirSync(dirname(link), { recursive: true });
  rmSync(`${link}.new`, { force: true });
  symlinkSync(target, `${link}.new`);
  renameSync(`${link}.new`, link);
}

function resolvesTo(link: string, target: string): boolean {
  return existsSync(link) && existsSync(target) && realpathSync(link) === realpathSync(target);
}

function targetOf(link: string): string | null {
  try {
    return resolve(dirname(link), readlinkSync(link));
  } catch {
    return null;
  }
}
