import { existsSync, readdirSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { RingRiftError } from "@ringrift/protocol";
import { parseJson } from "@ringrift/protocol/internal";
import { textOf } from "../host/changes.ts";
import { run, tryToRun } from "../host/run-command.ts";
import type { App, Variables } from "../plan/service-config.ts";

const unitDirectory = "/etc/systemd/system";
export const unitWithDaemons = "ringrift-agent-with-daemons";
/** Each service uses its first unit, unless another is enabled. */
const units: Readonly<Record<string, App>> = {
  "ringrift-server": "health-server",
  "ringrift-agent": "node-agent",
  [unitWithDaemons]: "node-agent",
};

export interface Unit {
  /** Without the suffix for a service. */
  readonly name: string;
  /** systemd had a definition of it, valid or not. */
  readonly isLoaded: boolean;
  readonly isActive: boolean;
  readonly isEnabled: boolean;
  readonly isMasked: boolean;
  /** 0 while it has no process. */
  readonly pid: number;
  /** The start of its process, in Unix milliseconds; null without a process. */
  readonly startedAtMs: number | null;
  readonly restarts: number;
}

export interface Service extends Unit {
  readonly app: App;
}

export function hasSystemd(): boolean {
  return existsSync("/run/systemd/system");
}

export function services(): readonly Service[] {
  return Object.entries(units).map(([name, app]) => ({ ...readUnit(name), app }));
}

/** They query the drives as root for the sandboxed agent. */
export function driveUnits(): readonly [timer: Unit, service: Unit] {
  return [readUnit("ringrift-drive-health.timer"), readUnit("ringrift-drive-health")];
}

/** They run validations, support bundles and reboots as root for the sandboxed agent. */
export function maintenanceUnits(): readonly [socket: Unit, template: Unit] {
  return [readUnit("ringrift-maintenance.socket"), readUnit("ringrift-maintenance@")];
}

function readUnit(name: string): Unit {
  const properties = propertiesOf(
    // systemctl cannot show a template, only an instance.
    name.replace(/@$/, "@any"),
    "LoadState",
    "ActiveState",
    "MainPID",
    "NRestarts",
    "ExecMainStartTimestampMonotonic",
  );
  // systemd and hrtime use the same monotonic clock.
  const ageMs =
    Number(process.hrtime.bigint()) / 1e6 - Number(properties.ExecMainStartTimestampMonotonic) / 1000;
  const pid = Number(properties.MainPID ?? 0);
  // The property UnitFileState is cached until the next reload.
  const listed = tryToRun(
    "systemctl",
    "--root=/",
    "list-unit-files",
    "--no-legend",
    basename(unitFile({ name })),
  );
  const fileState = listed?.split(/\s+/)[1] ?? "";
  return {
    name,
    isLoaded: properties.LoadState !== "not-found",
    isActive: properties.ActiveState === "active" || properties.ActiveState === "activating",
    isEnabled: fileState === "enabled",
    isMasked: fileState.startsWith("masked"),
    pid,
    startedAtMs: pid === 0 ? null : Date.now() - ageMs,
    restarts: Number(properties.NRestarts ?? 0),
  };
}

/** Whether the unit has stopped, failed or restarted since it was read. */
export function hasExited({ name, restarts }: Unit): boolean {
  const { ActiveState, NRestarts } = propertiesOf(name, "ActiveState", "NRestarts");
  return ActiveState === "failed" || ActiveState === "inactive" || Number(NRestarts) > restarts;
}

export function propertiesOf(unit: string, ...names: readonly string[]): Readonly<Record<string, string>> {
  const shown = run("systemctl", "show", `--property=${names.join(",")}`, unit);
  return Object.fromEntries([...shown.matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]));
}

/** Changes only the symlinks. Without `--root`, recent versions of systemctl would ask for a reload at every later command. */
export function setBootStart(verb: "enable" | "disable", ...names: readonly string[]): void {
  run("systemctl", verb, "--no-reload", "--root=/", "--quiet", ...names);
}

export function isInUse({ isEnabled, startedAtMs }: Service): boolean {
  return isEnabled || startedAtMs !== null;
}

/** The services in use, with the variables of their drop-ins. */
export function enabledServices(all: readonly Service[]): ReadonlyMap<App, Variables> {
  return new Map(all.filter(isInUse).map((each) => [each.app, dropInVariables(each)]));
}

/** The unit that runs a server or agent. @throws RingRiftError if it is masked */
export function serviceOf(app: App, all: readonly Service[]): Service {
  const ofApp = all.filter((each) => each.app === app);
  const found = ofApp.find(({ startedAtMs }) => startedAtMs !== null) ?? ofApp.find(isInUse) ?? ofApp[0];
  if (found !== undefined && !found.isMasked) return found;
  throw new RingRiftError(`${found?.name} is masked and cannot be started.`, {
    code: "SERVICE_MASKED",
    nextStep: `To unmask it, run: sudo systemctl unmask --no-reload ${found?.name}`,
  });
}

export function unitFile({ name }: Pick<Unit, "name">): string {
  return join(unitDirectory, name.includes(".") ? name : `${name}.service`);
}

/** The unit's drop-in files, such as those of `systemctl edit`. */
export function dropInsOf(service: Unit): readonly string[] {
  const directory = `${unitFile(service)}.d`;
  const names = existsSync(directory)
    ? readdirSync(directory).filter((name) => /^[^.].*\.conf$/.test(name))
    : [];
  return names.sort().map((name) => join(directory, name));
}

/** The RingRift variables in the drop-ins, which override the configuration file, and KUBECONFIG. */
export function dropInVariables(service: Service): Variables {
  const lines = dropInsOf(service).flatMap((file) => textOf(file)?.match(/^\s*Environment=.*$/gm) ?? []);
  const pairs = [
    ...lines
      .join("\n")
      .matchAll(/"(RINGRIFT_\w+|KUBECONFIG)=([^"]*)"|\b(RINGRIFT_\w+|KUBECONFIG)=("[^"]*"|\S*)/g),
  ];
  return Object.fromEntries(
    pairs.map(([, one, quoted, other, plain = ""]) => [one ?? other, quoted ?? plain.replaceAll('"', "")]),
  );
}

/** Whether its process runs a different Node.js binary, such as that of a removed installation. */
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

/** Whether one of these files changed after the service had started. */
export function isOlderThan({ startedAtMs }: Unit, files: readonly string[]): boolean {
  return files.some((path) => (statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0) > (startedAtMs ?? 0));
}

/** The last lines of its journal, as plain text. */
export function recentLog({ name }: Service): string {
  const log = tryToRun("journalctl", "--unit", name, "--lines=12", "--no-pager", "--output=cat") ?? "";
  return [...new Set(log.split("\n").map(plainLine))].map((line) => `  ${line}`).join("\n");
}

function plainLine(line: string): string {
  const { msg = line, nextStep = "" } = (parseJson(line) ?? {}) as Readonly<
    Record<string, string | undefined>
  >;
  return `${msg} ${nextStep}`.trim();
}
