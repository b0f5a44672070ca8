import { chmodSync, existsSync, mkdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { App } from "../plan/service-config.ts";
import type { Changes } from "./changes.ts";
import { isRoot, systemPlaces } from "./install-paths.ts";
import { run, tryToRun } from "./run-command.ts";

export const user = "ringrift";

/** A person may have an account of this name. */
export function isOurUser(): boolean {
  return tryToRun("getent", "passwd", user)?.split(":")[5] === systemPlaces.data;
}

function hasUser(): boolean {
  return tryToRun("id", "-u", user) !== null;
}

/** Makes the user of the services, and lets it read settings and secrets. @returns what people should know */
export function prepareUser(secrets: readonly string[], changes: Changes): readonly string[] {
  const isOfOthers = hasUser() && !isOurUser();
  const { data, settings, settingsFolder, ca } = systemPlaces;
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
  if (!changes.isDry) mkdirSync(data, { recursive: true });
  for (const path of [data, settingsFolder, settings, ca].filter(
    (each) => existsSync(each) && !mayRead(each),
  ))
    changes.make(`make ${path} world-readable`, () =>
      chmodSync(path, statSync(path).isFile() ? 0o644 : 0o755),
    );
  for (const path of new Set(secrets))
    if (!existsSync(path) || !mayRead(path))
      changes.make(`change the owner of ${path} to ${user}`, () => run("chown", `${user}:`, path));
  return isOfOthers
    ? [
        `The services run as the existing user ${user}. Anyone who can log in as this user can read their keys.`,
      ]
    : [];
}

/** A program that root ran in the foreground has left files that the service could not read. systemd looks at the folder alone. */
export function takeData(app: App, changes: Changes): void {
  const folder = join(systemPlaces.data, app);
  if (tryToRun("find", folder, "!", "-user", user, "-print", "-quit"))
    changes.make(`change the owner of ${folder} to ${user}`, () => run("chown", "-hR", `${user}:`, folder));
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
