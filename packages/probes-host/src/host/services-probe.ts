import { lstatSync } from "node:fs";
import { join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import type { HostParts } from "@ringrift/probe-kit";
import { type Check, type Clock, type HostTrees, reading, type Started } from "@ringrift/probe-kit/internal";
import type { Slots } from "../parts/cards.ts";
import type { ReadSlots } from "../parts/pci-cards.ts";
import { createEnabledUnits, isMasked, type UnitRoots } from "./enabled-units.ts";
import { fabricManager, needsFabricManager } from "./fabric-manager.ts";
import { createProcessFinder } from "./named-process.ts";
import { isRunning, judgeServices, type Unit } from "./services.ts";
import { slurmd, startedSlurmd, talosKubelet } from "./started-units.ts";

/** Units that a training host needs, where they are enabled. */
const watched: readonly string[] = [
  "chrony",
  "chronyd",
  "containerd",
  "cri-docker",
  "crio",
  "docker",
  "k0scontroller",
  "k0sworker",
  "k3s",
  "k3s-agent",
  "kubelet",
  "munge",
  "nvidia-dcgm",
  "nvidia-fabricmanager",
  "nvidia-imex",
  "nvidia-persistenced",
  "rke2-agent",
  "rke2-server",
  "slurmd",
  "snap.docker.dockerd",
  "snap.microk8s.daemon-containerd",
  "snap.microk8s.daemon-kubelite",
  "ssh",
  "sshd",
];

const unitsOfInterest: readonly string[] = watched.map((name) => `${name}.service`);
/** It lets the GPUs of a rack share memory. It comes with the driver, and ends at once where it has no list of nodes. */
const imex = "nvidia-imex.service";

interface ServicesOptions extends UnitRoots, Pick<HostTrees, "sysRoot" | "procRoot"> {
  readonly parts: HostParts;
  readonly readSlots: ReadSlots;
}

/** What a unit of NVIDIA is for, where the host has none of that: one image often serves all kinds of hosts. */
function lackedBy(unit: string, slots: Slots): string | null {
  if (unit === fabricManager) return needsFabricManager(slots) === false ? "NVSwitch" : null;
  const hasNoGpu = slots.isKnown && !slots.cards.some(({ kind }) => kind === "nvidia-gpu");
  return unit.startsWith("nvidia-") && hasNoGpu ? "NVIDIA GPU" : null;
}

export const servicesCheck: Check<ServicesOptions & Clock> = {
  name: "services",
  title: "systemd units",
  reads: `/etc/systemd/system/*.wants, /run/systemd/units and /sys/fs/cgroup: the state of these units, if enabled: ${watched.join(", ")}`,
  intervalSeconds: 30,
  timeoutSeconds: 5,
  cost: "under 0.5 ms",
  comparesParts: true,
  faults: ["service_down"],
  readings: [reading("systemd_unit_running", "1 if an enabled systemd unit has a running process", "unit")],
  start,
};

function start(options: ServicesOptions & Clock): Started {
  const { nowSeconds } = options;
  const { runRoot, sysRoot, procRoot, parts, readSlots } = options;
  const readEnabled = createEnabledUnits(unitsOfInterest, options);
  const findFabricManager = createProcessFinder("nv-fabricmanager", procRoot, nowSeconds);
  const imexNodes = join(options.etcRoot, "nvidia-imex/nodes_config.cfg");
  const links = join(runRoot, "systemd/units");
  /** systemd keeps this link while a unit is active. */
  const isActive = (unit: string): boolean =>
    lstatSync(`${links}/invocation:${unit}`, { throwIfNoEntry: false }) !== undefined;

  async function readUnits(signal: AbortSignal): Promise<Unit[]> {
    const keepsLinks = isActive("systemd-journald.service");
    const units: Unit[] = [];
    const enabled = (await readEnabled(signal)).filter((name) => name !== imex || isPresent(imexNodes));
    for (const name of enabled) {
      // The containers of k3s and containerd outlive them, and stay in their control groups.
      const running = keepsLinks && !isActive(name) ? false : await isRunning(name, sysRoot, signal);
      if (running === true || !isMasked(name, options)) units.push({ name, running });
    }
    if (!keepsLinks) return units;
    return [...units, ...startedSlurmd(enabled.includes(slurmd) ? null : isActive(slurmd), parts)];
  }

  /** The units with what the cards of the host say of them. */
  async function withCards(units: readonly Unit[], signal: AbortSignal): Promise<readonly Unit[]> {
    const manager = units.find(({ name }) => name === fabricManager);
    const nvidia = units.filter(({ name }) => name.startsWith("nvidia-"));
    if (manager !== undefined && nvidia.every(({ running }) => running)) return units;
    const slots = await readSlots(signal);
    const judged = units.map((unit): Unit => {
      const lacked = unit.running === false ? lackedBy(unit.name, slots) : null;
      return lacked === null ? unit : { ...unit, lacked };
    });
    if (manager?.running || needsFabricManager(slots) !== true) return judged;
    // The GPU operator runs it in the container of the driver.
    const found = await findFabricManager(signal);
    const others = judged.filter(({ name }) => name !== fabricManager);
    if (found === true) return [...others, { name: fabricManager, running: true }];
    if (manager !== undefined) return [...others, { ...manager, isNeeded: true }];
    return [...others, { name: fabricManager, running: found, isNeeded: true, isEarly: slots.isBooting }];
  }

  /** What systemd does not start by itself comes late in a boot. */
  async function withBoot(units: readonly Unit[], signal: AbortSignal): Promise<readonly Unit[]> {
    const isAwaited = ({ running, startedBy }: Unit): boolean => running === false && startedBy !== undefined;
    if (!units.some(isAwaited) || !(await readSlots(signal)).isBooting) return units;
    return units.map((unit) => (isAwaited(unit) ? { ...unit, isEarly: true } : unit));
  }

  /** Without a fabric manager that an operator has accepted as missing. */
  function withoutAccepted(units: readonly Unit[]): readonly Unit[] {
    const manager = units.find(({ name }) => name === fabricManager);
    if (manager === undefined) return units;
    const size = manager.running === null ? null : Number(manager.running);
    parts.update("service", [{ id: fabricManager, place: "", name: fabricManager, model: "", size }]);
    const isAccepted =
      manager.isNeeded && parts.known("service").some((part) => part.accepted && part.size === 0);
    return isAccepted ? units.filter((unit) => unit !== manager) : units;
  }

  return {
    async check(signal) {
      const hasSystemd = isPresent(join(runRoot, "systemd/system"));
      const read = await (hasSystemd ? readUnits(signal) : talosKubelet(sysRoot, signal));
      const units = withoutAccepted(await withCards(await withBoot(read, signal), signal));
      if (hasSystemd || units.length > 0)
        return { judgement: judgeServices(units), isPending: units.some(({ isEarly }) => isEarly) };
      return {
        judgement: { faults: [], absence: "not_applicable", reason: "this host does not use systemd" },
      };
    },
  };
}
