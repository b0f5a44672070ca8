import type { ProgramRun } from "@ringrift/probe-kit/internal";
import { advise, clip, type Remedy } from "@ringrift/protocol/internal";
import { busIdsIn } from "./bus-id.ts";
import { startCauses } from "./start-causes.ts";

/** Why nvidia-smi gave no usable answer, for a person. */
export interface SmiFailure {
  readonly reason: string;
  /** `reason` without the exit code and output of nvidia-smi. */
  readonly shortReason?: string;
  readonly remedy: Remedy;
}

/** Where the agent stands: what helps on a host is wrong in a container, and the other way round. */
export interface SmiPlace {
  readonly isContainer: boolean;
  /** Whether the kernel has the NVIDIA driver. */
  readonly driverLoaded: boolean;
}

interface Advice extends SmiFailure {
  /** What helps in a container instead. */
  readonly inContainer?: Remedy;
  /** Advice for a host whose kernel module is loaded. */
  readonly withModule?: Remedy;
}

const install = [
  advise.task("Install the NVIDIA driver utilities, or set RINGRIFT_NVIDIA_SMI to the path of nvidia-smi."),
];
const giveTools = [
  advise.task("Expose the GPUs and driver utilities to this container (docker run --gpus all)."),
];
const keepDriver = [
  advise.note(
    "A driver is already loaded; do not install another. If the GPU Operator manages it, give the agent read access to /run/nvidia/driver.",
  ),
];
const reboot = [advise.drain(), advise.reboot(), advise.note("If the fault recurs, have the GPU inspected.")];
const driver = [
  advise.drain(),
  advise.service(
    "Reload or reinstall the NVIDIA driver (dkms status, modprobe nvidia, dmesg | grep NVRM). With Secure Boot (mokutil --sb-state), its modules must be signed.",
  ),
];
// The agent's sandbox keeps nvidia-smi from creating device files, and it then blames the driver.
const deviceFiles = [
  advise.note("The NVIDIA module is loaded, so /dev/nvidia* may be missing."),
  advise.task("Run nvidia-smi as root to create them."),
  advise.note("If that fails too, drain the node and reinstall the driver."),
];
const askHost = [advise.task("Run nvidia-smi on the host: this container uses the host's driver.")];
const updated = startCauses.twoVersions.remedy;
const restart = [advise.task("Restart this container: the host's driver was updated.")];
export const deviceRights: Remedy = [
  advise.task("Grant the agent's user read/write access to /dev/nvidia* (and /dev/nvidia-caps/* for MIG)."),
];

export const waitForDriver: Remedy = [
  advise.task("Wait for the GPU reset or driver initialization to finish."),
  advise.note("If this persists, check `dmesg | grep NVRM`."),
];
// Whoever changes the cgroup of a container, as systemd does at a daemon-reload, may take its devices away.
const blocked: Advice = {
  reason: "nvidia-smi was denied access to the GPUs",
  remedy: [...deviceRights, advise.note("If nvidia-smi also fails as root, drain the node and reboot it.")],
  inContainer: [
    advise.task("Restart this container: it lost access to the GPUs. They may still be healthy on the host."),
  ],
};

/** The errors of NVML by their number, with which nvidia-smi ends. For some it ends with 255. */
const exitCodes: Readonly<Record<number, Advice>> = {
  2: {
    reason: "an argument was rejected",
    remedy: [advise.note("The driver may be too old: version 418 or later is required.")],
  },
  3: {
    reason: "the operation is not available on this device",
    remedy: [advise.task("Run `nvidia-smi -q -x` manually.", "nvidia-smi -q -x")],
  },
  4: { reason: "permission denied", remedy: deviceRights },
  6: {
    reason: "no GPU was found",
    remedy: [advise.task("Compare with lspci -d 10de: and dmesg | grep NVRM.")],
  },
  8: {
    reason: "a GPU's external power cables are not connected",
    remedy: startCauses.power.remedy,
  },
  9: {
    reason: "the NVIDIA driver is not loaded",
    remedy: driver,
    withModule: deviceFiles,
    inContainer: askHost,
  },
  10: { reason: "the kernel detected a GPU interrupt problem", remedy: startCauses.interrupts.remedy },
  12: { reason: "the NVML library was not found", remedy: install, inContainer: giveTools },
  13: {
    reason: "the NVML library is older than nvidia-smi",
    remedy: updated,
    inContainer: restart,
  },
  14: { reason: "a GPU has a corrupted infoROM", remedy: [advise.task("Have the GPU inspected.")] },
  15: { reason: "a GPU fell off the bus or is inaccessible", remedy: reboot },
  16: {
    reason: "a GPU needs a reset",
    remedy: [advise.drain(), advise.resetGpu("Reset the node's GPUs or reboot it.")],
  },
  17: blocked,
  18: {
    reason: "the driver and NVML library versions differ",
    remedy: updated,
    inContainer: restart,
  },
  19: { reason: "another process has exclusive use of the GPUs", remedy: waitForDriver },
  20: {
    reason: "nvidia-smi ran out of memory",
    remedy: [advise.task("Free up memory on the node, or increase the agent's memory limit.")],
  },
  27: { reason: "the driver is not ready", remedy: waitForDriver },
  28: {
    reason: "the driver supports none of the GPUs",
    remedy: startCauses.unsupported.remedy,
  },
  255: {
    reason: "an internal driver error occurred",
    remedy: driver,
    inContainer: askHost,
  },
};

const wrongLibraries = /driver\/library version mismatch/i;

export function saysWrongLibraries(run: ProgramRun): boolean {
  return run.kind === "exited" && run.code !== 0 && wrongLibraries.test(run.stdout + run.stderr);
}

/** What nvidia-smi says of an error, with the exit code that means the same. Its words count more than its code. */
const messages: readonly (readonly [RegExp, number | Advice])[] = [
  [wrongLibraries, 18],
  [/mismatch in versions between nvidia-smi and NVML|function not found/i, 13],
  [/couldn't find libnvidia-ml|NVML shared library not found/i, 12],
  [
    /couldn't communicate with the NVIDIA driver|driver not loaded/i,
    {
      reason: "the NVIDIA driver is not responding",
      remedy: driver,
      withModule: deviceFiles,
      inContainer: askHost,
    },
  ],
  [/insufficiently powered|insufficient external power/i, 8],
  [/interrupt request issue/i, 10],
  [/GPU is lost|fallen off the bus/i, 15],
  [/GPU requires reset/i, 16],
  [/corrupted infoROM/i, 14],
  [/insufficient permissions/i, 4],
  [/initialize NVML: unknown error|blocked by the operating system/i, 17],
  [/in use by another client/i, 19],
  [/insufficient memory/i, 20],
  [/not in ready state|initialize NVML: timeout/i, 27],
  [/no supported GPUs were found/i, 28],
];

/**
 * What a run that ended otherwise than with exit code 0 means, and what helps at this place. Its
 * output is added, shortened.
 */
export function explainRun(run: ProgramRun, place?: SmiPlace): SmiFailure {
  switch (run.kind) {
    case "missing":
      return { reason: "nvidia-smi is not installed", remedy: missingTools(place) };
    case "failed":
      return { reason: `nvidia-smi failed to run: ${run.reason}`, remedy: install };
    case "too_long":
      return {
        reason: `nvidia-smi output exceeded ${run.limitBytes} bytes`,
        remedy: [advise.task("Check that the configured executable is nvidia-smi.")],
      };
    case "timed_out":
      return {
        reason: `nvidia-smi timed out after ${Math.round(run.afterSeconds)} s and was killed`,
        remedy: [
          advise.task("Check the kernel log for NVRM messages: the driver may be hung."),
          advise.note(
            "If persistence mode is off, it may just be slow. Enable it with: systemctl enable --no-reload --now nvidia-persistenced.",
          ),
        ],
      };
    case "hung":
      return {
        reason: `nvidia-smi has been hung for ${Math.round(run.forSeconds)} s and cannot be killed`,
        remedy: [advise.note("The GPU driver is hung: drain the node and reboot it.")],
      };
    case "exited":
      return explainExit(run.code, `${run.stdout}\n${run.stderr}`, place);
    default:
      return run satisfies never;
  }
}

function missingTools(place?: SmiPlace): Remedy {
  const isContainer = place?.isContainer === true;
  const tools = place?.driverLoaded === true ? keepDriver : isContainer ? [] : install;
  return isContainer ? [...giveTools, ...tools] : tools;
}

function explainExit(code: number, output: string, place?: SmiPlace): SmiFailure {
  // A document has such words in its cells too.
  const beside = output.replace(/<nvidia_smi_log>.*?(?:<\/nvidia_smi_log>|$)/s, "");
  const meaning = messages.find(([pattern]) => pattern.test(beside))?.[1] ?? code;
  const known = typeof meaning === "number" ? exitCodes[meaning] : meaning;
  const said = output.includes("<") ? "" : output.replace(/\s+/g, " ").trim();
  const quote = said === "" ? "" : `: ${clip(said, 300)}`;
  const ending = `nvidia-smi exited with code ${code}`;
  if (known === undefined)
    return {
      reason: `${ending}${quote}`,
      remedy: [advise.task("Run `nvidia-smi -q -x` on the host.", "nvidia-smi -q -x")],
    };
  const { reason, inContainer, withModule, remedy } = known;
  const onHost = place?.driverLoaded === true ? withModule : undefined;
  return {
    reason: `${reason} (${ending}${quote})`,
    shortReason: reason,
    remedy: (place?.isContainer === true ? inContainer : onHost) ?? remedy,
  };
}

/** Exit codes of a whole answer: 0, and those that remark on one GPU (power cable, infoROM). */
const answerCodes: ReadonlySet<number> = new Set([0, 8, 14]);

/** What nvidia-smi printed as its answer; null where it failed. */
export function answerOf(run: ProgramRun): string | null {
  return run.kind === "exited" && answerCodes.has(run.code) ? run.stdout : null;
}

/** True when nvidia-smi itself says that there is no GPU, rather than failing to look. */
export function saysNoDevices(run: ProgramRun): boolean {
  return run.kind === "exited" && /no devices were found/i.test(`${run.stdout}\n${run.stderr}`);
}

/** Bus ids of GPUs that nvidia-smi calls lost or unreachable, outside of a document that it may have printed. */
export function gpusCalledLost(run: ProgramRun): string[] {
  if (run.kind !== "exited") return [];
  return lostBusIds(run.stdout.includes("<nvidia_smi_log") ? run.stderr : `${run.stdout}\n${run.stderr}`);
}

const maxNamed = 64;

/** Bus ids of GPUs that a text calls lost or unreachable. */
export function lostBusIds(text: string): string[] {
  const ids = text
    .split("\n")
    .filter((line) => /lost|fallen off|unable to determine the device handle/i.test(line))
    .flatMap(busIdsIn);
  return [...new Set(ids)].slice(0, maxNamed);
}
