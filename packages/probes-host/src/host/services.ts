import { join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import { ProbeError } from "@ringrift/probe-kit";
import {
  type Judgement,
  listKernelFolder,
  noResult,
  orProblem,
  readKernelFile,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, shellWord } from "@ringrift/protocol/internal";

export interface Unit {
  readonly name: string;
  /** Whether its control group holds a process; null when the group's file could not be made out. */
  readonly running: boolean | null;
  /** The hardware that it is for, where the host has none. */
  readonly lacked?: string;
  /** It is the fabric manager of a host with NVSwitches, enabled or not. */
  readonly isNeeded?: boolean;
  /** Who starts it, where it is no enabled unit. */
  readonly startedBy?: "talos" | "other";
  /** The host boots, and whoever starts it may not have got to it. */
  readonly isEarly?: boolean;
}

/** Whether a cgroup.events text says that a process lives in the group; null when it says neither. */
export function parsePopulated(text: string): boolean | null {
  const digit = /^populated ([01])$/m.exec(text)?.[1];
  return digit === undefined ? null : digit === "1";
}

/** Judges the units that are enabled here. */
export function judgeServices(all: readonly Unit[]): Judgement {
  if (all.length === 0)
    return {
      faults: [],
      absence: "not_applicable",
      reason: "no monitored units are enabled",
    };
  const units = all.filter(({ lacked }) => lacked === undefined);
  const dead = units.filter(({ running }) => running === false).map(({ name }) => name);
  const unsure = units.filter(({ running }) => running === null).map(({ name }) => name);
  const measures = units.map(({ name, running }) => ({
    name: "systemd_unit_running",
    labels: { unit: name },
    value: running === null ? null : running ? 1 : 0,
  }));
  return {
    faults: all.flatMap(faultsOf),
    reason: `${units.length} enabled units running`,
    accesses: units.map(({ name, running, isNeeded }) => ({
      source: isNeeded ? "host processes" : "systemd units",
      subject: `service:${name}`,
      isReadable: running !== null,
    })),
    details: { enabled: all.map(({ name }) => name), dead, unsure },
    measures,
  };
}

const showProcesses = [
  advise.task(
    "Give the agent access to all host processes: set hostPID in Kubernetes, and run it as root if /proc is mounted with hidepid.",
  ),
];

function faultsOf({ name, running, lacked, isNeeded, startedBy, isEarly }: Unit): Fault[] {
  const subject = `service:${name}`;
  if (running === true) return [];
  if (running === null)
    return [
      noResult(
        subject,
        `Failed to read the state of ${name}`,
        isNeeded ? showProcesses : [advise.task("Check /sys/fs/cgroup.")],
      ),
    ];
  if (isEarly) {
    const more = { severity: "info", remedy: [advise.task("Wait for the node to finish booting.")] } as const;
    return [createFault("service_down", subject, `${name} has not started yet`, more)];
  }
  if (lacked !== undefined) {
    const summary = `${name} is enabled, but the node has no ${lacked}`;
    const remedy = [
      advise.note("This node does not need the unit."),
      advise.task(`Run: systemctl disable --no-reload ${shellWord(name)}`),
    ];
    return [createFault("service_down", subject, summary, { severity: "info", remedy })];
  }
  const inspect = `Run: systemctl status ${shellWord(name)}; journalctl -u ${shellWord(name)} -e`;
  if (startedBy === "talos")
    return [
      createFault("service_down", subject, `${name} is not running`, {
        remedy: [advise.task(`Run: talosctl service ${shellWord(name)}; talosctl logs ${shellWord(name)}`)],
      }),
    ];
  if (startedBy === "other")
    return [
      createFault("service_down", subject, `${name} is no longer running`, {
        remedy: [advise.task(`${inspect}.`), advise.accept("it was stopped intentionally")],
      }),
    ];
  if (!isNeeded)
    return [
      createFault("service_down", subject, `${name} is enabled but not running`, {
        remedy: [advise.task(inspect)],
      }),
    ];
  return [
    createFault("service_down", subject, "Fabric Manager is not running but is required for NVSwitch", {
      remedy: [
        advise.task(`${inspect}.`),
        advise.note(
          "The Fabric Manager version must exactly match the driver. B200 and B300 also require nvlsm and the mlx5_ib and ib_umad modules. Without Fabric Manager, CUDA fails with error 802.",
        ),
        advise.accept("this is intentional"),
      ],
    }),
  ];
}

/** The slices of pods, users and virtual machines hold many groups, and no unit of the host. */
const othersSlices = /^(?:kubepods|user|machine)/;
const deepestSlice = 3;

/** Reads the unit's control group: of version 2, or of systemd's own hierarchy beside version 1. */
export async function isRunning(unit: string, sysRoot: string, signal: AbortSignal): Promise<boolean | null> {
  const isSecond = isPresent(join(sysRoot, "fs/cgroup/cgroup.controllers"));
  const root = join(sysRoot, isSecond ? "fs/cgroup" : "fs/cgroup/systemd");
  const usual = join(root, "system.slice");
  if (!isPresent(usual)) return null;
  // Kubernetes and its container runtime often have a slice of their own. systemd removes the group of a unit that has ended.
  const group = isPresent(join(usual, unit)) ? join(usual, unit) : await findGroup(root, unit, signal);
  if (group === null) return false;
  const file = isSecond ? "cgroup.events" : "cgroup.procs";
  const text = await orProblem(readKernelFile(join(group, file), signal));
  if (text instanceof ProbeError) return null;
  if (text === null) return false;
  return isSecond ? parsePopulated(text) : text.trim() !== "";
}

/** The unit's group in any slice; null where there is none. The kubelet can also move itself to one that bears its name. */
async function findGroup(
  folder: string,
  unit: string,
  signal: AbortSignal,
  depth = 0,
): Promise<string | null> {
  const names = await orProblem(listKernelFolder(folder, signal));
  if (names instanceof ProbeError || names === null) return null;
  const own = names.find((name) => name === unit || `${name}.service` === unit);
  if (own !== undefined) return join(folder, own);
  if (depth === deepestSlice) return null;
  for (const name of names) {
    if (!name.endsWith(".slice") || othersSlices.test(name)) continue;
    const found = await findGroup(join(folder, name), unit, signal, depth + 1);
    if (found !== null) return found;
  }
  return null;
}
