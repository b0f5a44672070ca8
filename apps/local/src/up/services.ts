import { chmodSync, chownSync, existsSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { RingRiftError } from "@ringrift/protocol";
import { type Changes, textOf } from "./changes.ts";
import { systemPlaces } from "./places.ts";
import type { App } from "./plan.ts";
import { thisProgram } from "./program-copy.ts";
import { run, tryToRun } from "./run.ts";

const unitFolder = "/etc/systemd/system";
export const user = "ringrift";
export const unitWithDaemons = "ringrift-agent-with-daemons";
/** The first of a program is the one that it gets, unless somebody has enabled another. */
const units: Readonly<Record<string, App>> = {
  "ringrift-server": "health-server",
  "ringrift-agent": "node-agent",
  [unitWithDaemons]: "node-agent",
};

export interface Service {
  readonly name: string;
  readonly app: App;
  readonly isEnabled: boolean;
  readonly isMasked: boolean;
  /** When its process started, in ms since 1970; null while it has none. */
  readonly startedAtMs: number | null;
  /** It has ended, or systemd had to start it again so often. */
  readonly hasFailed: boolean;
  readonly restarts: number;
}

export function hasSystemd(): boolean {
  return existsSync("/run/systemd/system");
}

export function services(): readonly Service[] {
  return Object.entries(units).map(([name, app]) => {
    const shown = run(
      "systemctl",
      "show",
      "--property=UnitFileState,ActiveState,MainPID,NRestarts,ExecMainStartTimestampMonotonic",
      name,
    );
    const facts = Object.fromEntries(shown.split("\n").map((line) => line.split("=")));
    // systemd and hrtime count by the same clock, which nobody sets.
    const ageMs =
      Number(process.hrtime.bigint()) / 1e6 - Number(facts.ExecMainStartTimestampMonotonic) / 1000;
    return {
      name,
      app,
      isEnabled: facts.UnitFileState === "enabled",
      isMasked: facts.UnitFileState === "masked",
      startedAtMs: facts.MainPID === "0" ? null : Date.now() - ageMs,
      hasFailed: facts.ActiveState === "failed",
      restarts: Number(facts.NRestarts ?? 0),
    };
  });
}

export function isInUse({ isEnabled, startedAtMs }: Service): boolean {
  return isEnabled || startedAtMs !== null;
}

/** The service of a program. @throws RingRiftError where somebody has forbidden it */
export function serviceOf(app: App, all: readonly Service[]): Service {
  const ofApp = all.filter((each) => each.app === app);
  const found = ofApp.find(({ startedAtMs }) => startedAtMs !== null) ?? ofApp.find(isInUse) ?? ofApp[0];
  if (found !== undefined && !found.isMasked) return found;
  throw new RingRiftError(`Somebody has masked ${found?.name}, so it may not start.`, {
    code: "SERVICE_MASKED",
    nextStep: `To allow it, run: sudo systemctl unmask ${found?.name}`,
  });
}

export function unitFile({ name }: Service): string {
  return join(unitFolder, `${name}.service`);
}

export function hasUser(): boolean {
  return tryToRun("id", "-u", user) !== null;
}

/** Makes the user of the services, and lets it read what root alone could. */
export function prepareUser(secrets: readonly string[], changes: Changes): void {
  const { data, settings, settingsFolder } = systemPlaces;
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
  if (changes.isDry) return;
  mkdirSync(data, { recursive: true });
  const isOfRootAlone = (path: string): boolean =>
    statSync(path).uid === 0 && (statSync(path).mode & 0o044) === 0;
  for (const folder of [data, settingsFolder].filter(isOfRootAlone)) chmodSync(folder, 0o755);
  if (isOfRootAlone(settings)) chmodSync(settings, 0o644);
  for (const path of secrets.filter(isOfRootAlone))
    chownSync(path, Number(run("id", "-u", user)), Number(run("id", "-g", user)));
}

/** All units, so that people can change to the one with daemons. @returns whether one was new */
export function writeUnits(all: readonly Service[], changes: Changes): boolean {
  const written = all
    .filter(({ isMasked }) => !isMasked)
    .map((each) => ({
      path: unitFile(each),
      text: readFileSync(join(thisProgram, `deploy/systemd/${each.name}.service`), "utf8"),
    }))
    .filter(({ path, text }) => textOf(path) !== text);
  for (const { path, text } of written) changes.write(path, text, 0o644);
  // Also for what people changed, and for a run that ended before it got here.
  if (!changes.isDry) run("systemctl", "daemon-reload");
  return written.length > 0;
}

/** Whether one of these files changed after the service had started. */
export function isOlderThan({ startedAtMs }: Service, files: readonly string[]): boolean {
  return files.some((path) => (statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0) > (startedAtMs ?? 0));
}

export function lastLines({ name }: Service): string {
  return tryToRun("journalctl", "--unit", name, "--lines=12", "--no-pager", "--output=cat") ?? "";
}
