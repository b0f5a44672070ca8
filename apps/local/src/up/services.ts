import { existsSync, readdirSync, readFileSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { RingRiftError } from "@ringrift/protocol";
import { type Changes, textOf } from "./changes.ts";
import type { App, Variables } from "./configs.ts";
import { thisProgram } from "./program-copy.ts";
import { run, tryToRun } from "./run.ts";

const unitFolder = "/etc/systemd/system";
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
  /** 0 while it has no process. */
  readonly pid: number;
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
      pid: Number(facts.MainPID),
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

/** What people have added to its unit, as `systemctl edit` does. */
export function additionsOf(service: Service): readonly string[] {
  const folder = `${unitFile(service)}.d`;
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith(".conf")) : [];
  return names.sort().map((name) => join(folder, name));
}

/** Our settings among them. They win over the settings file. */
export function addedVariables(service: Service): Variables {
  const lines = additionsOf(service).flatMap((file) => textOf(file)?.match(/^\s*Environment=.*$/gm) ?? []);
  const pairs = [...lines.join("\n").matchAll(/"(RINGRIFT_\w+)=([^"]*)"|\b(RINGRIFT_\w+)=("[^"]*"|\S*)/g)];
  return Object.fromEntries(
    pairs.map(([, one, quoted, other, plain = ""]) => [one ?? other, quoted ?? plain.replaceAll('"', "")]),
  );
}

/** Whether its process runs another Node than this one, as that of a copy that is removed. */
export function runsOtherThan({ pid }: Service, node: string): boolean {
  try {
    return readlinkSync(`/proc/${pid}/exe`) !== realpathSync(node);
  } catch {
    return false;
  }
}

/** The processes that a stopped service has left running. */
export function processesOf({ name }: Service): readonly string[] {
  return readdirSync("/proc").filter(
    (pid) => /^\d+$/.test(pid) && textOf(`/proc/${pid}/cgroup`)?.includes(`/${name}.service`),
  );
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

/** The end of its log, for people. */
export function lastLines({ name }: Service): string {
  const log = tryToRun("journalctl", "--unit", name, "--lines=12", "--no-pager", "--output=cat") ?? "";
  return [...new Set(log.split("\n").map(plainLine))].map((line) => `  ${line}`).join("\n");
}

function plainLine(line: string): string {
  try {
    const { msg, nextStep = "" } = JSON.parse(line);
    return `${msg} ${nextStep}`.trim();
  } catch {
    return line;
  }
}
