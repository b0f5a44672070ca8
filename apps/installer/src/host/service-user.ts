import { chmodSync, existsSync, mkdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { App } from "../plan/service-config.ts";
import type { Changes } from "./changes.ts";
import { isRoot, systemPaths } from "./install-paths.ts";
import { run, tryToRun } from "./run-command.ts";

export const user = "ringrift";

/** False for an unrelated account with the same name. */
export function isInstallerUser(): boolean {
  return tryToRun("getent", "passwd", user)?.split(":")[5] === systemPaths.data;
}

function hasUser(): boolean {
  return tryToRun("id", "-u", user) !== null;
}

/** Creates the service user, with read access to the configuration and secrets. @returns notes for the operator */
export function prepareUser(secrets: readonly string[], changes: Changes): readonly string[] {
  const isPreexisting = hasUser() && !isInstallerUser();
  const { data, settings, configDirectory, ca } = systemPaths;
  if (!hasUser())
    changes.make(`create the user ${user}`, () => {
      const group = tryToRun("getent", "group", user) === null ? ["--user-group"] : ["--gid", user];
      run(
        "useradd",
        "--system",
        ...group,
        "--no-create-home",
        "--home-dir",
        data,
        "--shell",
        "/usr/sbin/nologin",
        user,
      );
    });
  if (!changes.isDryRun) mkdirSync(data, { recursive: true });
  for (const path of [data, configDirectory, settings, ca].filter(
    (each) => existsSync(each) && !mayRead(each),
  ))
    changes.make(`make ${path} world-readable`, () =>
      chmodSync(path, statSync(path).isFile() ? 0o644 : 0o755),
    );
  for (const path of new Set(secrets))
    if (!existsSync(path) || !mayRead(path))
      changes.make(`change the owner of ${path} to ${user}`, () => run("chown", `${user}:`, path));
  return isPreexisting
    ? [
        `The services run as the existing user ${user}. Anyone who can log in as this user can read their keys.`,
      ]
    : [];
}

/** A foreground run as root leaves files that the service cannot read. systemd checks only the directory's owner. */
export function chownDataDirectory(app: App, changes: Changes): void {
  const directory = join(systemPaths.data, app);
  if (tryToRun("find", directory, "!", "-user", user, "-print", "-quit"))
    changes.make(`change the owner of ${directory} to ${user}`, () =>
      run("chown", "-hR", `${user}:`, directory),
    );
}

/** Considers parent directories and ACLs. False if it cannot be determined. */
export function isDeniedToUser(path: string): boolean {
  const succeeds = (...command: readonly string[]): boolean =>
    tryToRun("runuser", "-u", hasUser() ? user : "nobody", "--", ...command) !== null;
  return isRoot() && !succeeds("test", "-r", path) && succeeds("true");
}

function mayRead(path: string): boolean {
  const { uid, gid, mode } = statSync(path);
  const isAmong = (id: number, which: string): boolean =>
    tryToRun("id", which, user)?.split(" ").includes(String(id)) === true;
  return (mode & 0o004) !== 0 || isAmong(uid, "-u") || ((mode & 0o040) !== 0 && isAmong(gid, "-G"));
}
