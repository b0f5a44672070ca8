import { clip } from "../judgement.ts";
import type { ProgramRun } from "../program-run.ts";
import { busIdsIn } from "./bus-id.ts";

/** Why nvidia-smi gave no usable answer, for a person. */
export interface SmiFailure {
  readonly reason: string;
  readonly action: string;
}

/** Where the agent stands: what helps on a host is wrong in a container, and the other way round. */
export interface SmiPlace {
  readonly isContainer: boolean;
  /** Whether the kernel has the NVIDIA driver. */
  readonly driverLoaded: boolean;
}

interface Advice extends SmiFailure {
  /** What helps in a container instead. */
  readonly inContainer?: string;
}

const install = "Install the NVIDIA driver's tools, or name the program with RINGRIFT_NVIDIA_SMI.";
const giveTools = "Give this container the GPUs and their tools (docker run --gpus all).";
const keepDriver =
  "Install no second driver: one is loaded. That of the GPU operator is in /run/nvidia/driver: let the agent read it.";
const reboot = "Drain the node and reboot it; if it happens again, have the GPU inspected.";
const driver =
  "Drain the node, then load or install the NVIDIA driver again (dkms status, modprobe nvidia, dmesg | grep NVRM).";
const askHost = "Run nvidia-smi on the host: its driver serves this container too.";
const updated = "Drain the node, then reboot it: the driver was updated.";
const restart = "Restart this container: the driver of its host was updated.";
export const deviceRights =
  "Let the agent's user read and write /dev/nvidia*, with MIG also /dev/nvidia-caps/*.";

/** NVIDIA's documented exit codes. */
const exitCodes: Readonly<Record<number, Advice>> = {
  2: {
    reason: "an argument was refused",
    action: "The driver may be too old: 418 is the first that is supported.",
  },
  3: { reason: "the operation is not available on this device", action: "Run `nvidia-smi -q -x` by hand." },
  4: { reason: "no permission", action: deviceRights },
  6: { reason: "no GPU was found", action: "Compare with lspci -d 10de: and dmesg | grep NVRM." },
  8: { reason: "a GPU's external power cables are not connected", action: "Attach the power cables." },
  9: { reason: "the NVIDIA driver is not loaded", action: driver, inContainer: askHost },
  10: { reason: "the kernel found an interrupt problem with a GPU", action: reboot },
  12: { reason: "the NVML library was not found", action: install, inContainer: giveTools },
  13: { reason: "the NVML library is older than nvidia-smi", action: updated, inContainer: restart },
  14: { reason: "the infoROM of a GPU is corrupt", action: "Have the GPU inspected." },
  15: { reason: "a GPU fell off the bus or cannot be reached", action: reboot },
  255: { reason: "an internal driver error", action: driver, inContainer: askHost },
};

const wrongLibraries = /driver\/library version mismatch/i;

export function saysWrongLibraries(run: ProgramRun): boolean {
  return run.kind === "exited" && run.code !== 0 && wrongLibraries.test(run.stdout + run.stderr);
}

const messages: readonly (readonly [RegExp, Advice])[] = [
  [
    wrongLibraries,
    {
      reason: "driver and NVML library have different versions",
      action: updated,
      inContainer: restart,
    },
  ],
  [
    /couldn't communicate with the NVIDIA driver|driver not loaded/i,
    { reason: "the NVIDIA driver does not answer", action: driver, inContainer: askHost },
  ],
  [/GPU is lost|fallen off the bus/i, { reason: "a GPU is lost", action: reboot }],
  [/insufficient permissions/i, { reason: "no permission", action: deviceRights }],
  [
    // Whoever changes the cgroup of a container, as systemd does at a daemon-reload, may take its devices away.
    /initialize NVML: (unknown error|.*blocked by the operating system)/i,
    {
      reason: "nvidia-smi may not use the GPUs",
      action: `${deviceRights} If root gets no answer either, drain the node and reboot it.`,
      inContainer: "Restart this container: it lost its access to the GPUs. Those of the host may be fine.",
    },
  ],
];

/**
 * What a run that ended otherwise than with exit code 0 means, and what helps at this place. Its
 * output is added, shortened.
 */
export function explainRun(run: ProgramRun, place?: SmiPlace): SmiFailure {
  switch (run.kind) {
    case "missing":
      return { reason: "nvidia-smi is not installed", action: missingTools(place) };
    case "failed":
      return { reason: `nvidia-smi could not be run: ${run.reason}`, action: install };
    case "too_long":
      return {
        reason: `nvidia-smi printed more than ${run.limitBytes} bytes`,
        action: "Check that the program is nvidia-smi.",
      };
    case "timed_out":
      return {
        reason: `nvidia-smi gave no answer for ${Math.round(run.afterSeconds)} s and was killed`,
        action:
          "Look for NVRM lines in the kernel log: the driver may hang. Without persistence mode it may only be slow: systemctl enable --now nvidia-persistenced.",
      };
    case "hung":
      return {
        reason: `nvidia-smi hangs in the driver for ${Math.round(run.forSeconds)} s and cannot be killed`,
        action: "The GPU driver hangs: drain the node and reboot it.",
      };
    case "exited":
      return explainExit(run.code, `${run.stdout}\n${run.stderr}`, place?.isContainer === true);
    default:
      return run satisfies never;
  }
}

function missingTools(place?: SmiPlace): string {
  const isContainer = place?.isContainer === true;
  const tools = place?.driverLoaded === true ? keepDriver : isContainer ? "" : install;
  return isContainer ? `${giveTools} ${tools}`.trim() : tools;
}

function explainExit(code: number, output: string, isContainer: boolean): SmiFailure {
  const known = messages.find(([pattern]) => pattern.test(output))?.[1] ?? exitCodes[code];
  const said = output.includes("<") ? "" : output.replace(/\s+/g, " ").trim();
  const quote = said === "" ? "" : `: ${clip(said, 300)}`;
  const ending = `nvidia-smi ended with exit code ${code}`;
  if (known === undefined)
    return { reason: `${ending}${quote}`, action: "Run `nvidia-smi -q -x` on the host." };
  const { reason, action, inContainer = action } = known;
  return { reason: `${reason} (${ending}${quote})`, action: isContainer ? inContainer : action };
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
