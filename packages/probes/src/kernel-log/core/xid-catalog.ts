import type { LoggedFault } from "./kernel-memory.ts";

/** What to do about an error, from nothing to the screwdriver. */
export type ErrorAction = LoggedFault["action"];

/** `warning` ends a job, `error` needs a reset, `critical` a reboot or an inspection. */
export type ErrorSeverity = LoggedFault["severity"];

/** The code of a GPU that is lost. */
export const fellOffTheBus = 79;

/** The code of work that was removed: its program was ended, or another error came before. */
export const workRemoved = 45;

/** The code with which the driver says what it wants done. */
export const recoveryChange = 154;

export interface XidEntry {
  readonly code: number;
  /** Our own text, as part of a sentence. */
  readonly name: string;
  /** Set where the fault summary is a sentence about the GPU: "GPU 3 " followed by this text. */
  readonly predicate?: string;
  readonly action: ErrorAction;
  /** What to do beyond the text of the action; absent where that says it all. */
  readonly advice?: string;
  /** The program is at fault: GPU and host can still take work. */
  readonly ofProgram?: true;
}

const severities: Readonly<Record<ErrorAction, ErrorSeverity>> = {
  ignore: "info",
  restart_app: "warning",
  reset_gpu: "error",
  reboot: "critical",
  inspect_hardware: "critical",
};

export function severityOf(action: ErrorAction): ErrorSeverity {
  return severities[action];
}

/** Advice of each action, for a person who is tired. */
export const actionTexts: Readonly<Record<ErrorAction, string>> = {
  ignore: "Nothing to do. Other errors from the same time show the cause.",
  restart_app:
    "Start the application again; if it happens with other applications too, have the GPU inspected.",
  reset_gpu: "Drain the node, then reset the GPU (nvidia-smi --gpu-reset -i BUS_ID) or reboot.",
  reboot: "Drain the node and reboot it; if it happens again, have the hardware inspected.",
  inspect_hardware: "Drain the node and have the hardware inspected.",
};

/** Advice for an error of a program, in place of the text of the action. */
export const programAdvice =
  "This is an error of the program, not a fault of the GPU. Read the log of the job. If different programs fail on this GPU, have it inspected.";

const again = "If it comes back, have the GPU inspected.";
const updateDriver = "If it comes back, update the driver and firmware.";

function entry(code: number, name: string, action: ErrorAction, advice?: string): XidEntry {
  return { code, name, action, ...(advice === undefined ? {} : { advice }) };
}

function gpuState(code: number, predicate: string, action: ErrorAction, advice?: string): XidEntry {
  return { ...entry(code, `the GPU ${predicate}`, action, advice), predicate };
}

function programError(code: number, what: string, action: ErrorAction, advice?: string): XidEntry {
  return { ...entry(code, `error of a program: ${what}`, action, advice), ofProgram: true };
}

function engines(codes: readonly number[], name: string, first: number): XidEntry[] {
  return codes.map((code, index) => entry(code, `error in ${name} ${first + index}`, "restart_app"));
}

/**
 * The errors that NVIDIA publishes (Xid catalogue, 2025). Actions come from its resolution buckets;
 * where it has none, ours is the safer of two. The texts are ours.
 */
const entries: readonly XidEntry[] = [
  entry(8, "a channel stayed idle for too long", "restart_app"),
  entry(11, "a command that this GPU does not know", "restart_app"),
  programError(13, "it gave the GPU an invalid instruction or address", "restart_app"),
  entry(25, "an illegal notification from a program", "restart_app"),
  programError(31, "it used GPU memory that is not its own", "restart_app"),
  entry(32, "a corrupt command stream", "restart_app"),
  entry(37, "a method that the firmware does not know", "ignore"),
  entry(38, "the context switch firmware was slow", "ignore", updateDriver),
  ...engines([39, 40, 41, 70, 71, 72, 75, 76, 77, 85], "copy engine", 0),
  programError(43, "its work on the GPU was stopped", "ignore"),
  entry(44, "a fault while switching contexts", "ignore", again),
  programError(
    45,
    "its work was removed from the GPU",
    "restart_app",
    "It often follows another error. Look at that one first.",
  ),
  gpuState(46, "stopped working", "reset_gpu", again),
  entry(48, "a memory error that ECC could not correct", "reset_gpu", again),
  entry(
    54,
    "too little auxiliary power, so clocks are cut",
    "inspect_hardware",
    "Check the power cables of the GPU.",
  ),
  entry(60, "error in the security processor", "restart_app", updateDriver),
  entry(62, "the power management unit halted", "reset_gpu", again),
  entry(63, "a bad memory row or page was set aside", "ignore", "It takes effect at the next reset."),
  entry(64, "a bad memory row or page could not be set aside", "reset_gpu", again),
  entry(66, "the context switch firmware used a wrong register", "ignore", updateDriver),
  entry(67, "the context switch firmware failed its own check", "ignore", again),
  entry(68, "error in video decoder 0", "restart_app"),
  entry(69, "the graphics engine refused a class of commands", "restart_app"),
  entry(
    74,
    "NVLink error",
    "reset_gpu",
    "If it comes back on the same link, have the link's both ends inspected.",
  ),
  entry(
    78,
    "a virtual GPU could not be started",
    "restart_app",
    "Make the driver versions of host and guest fit.",
  ),
  gpuState(79, "fell off the bus", "reboot"),
  entry(80, "corrupt data pushed to the GPU", "restart_app"),
  entry(82, "error in JPEG engine 0", "restart_app"),
  ...engines([83, 84, 88, 89, 96, 97, 98], "video decoder", 1),
  entry(86, "error in the optical flow engine", "restart_app"),
  entry(92, "many memory errors that ECC corrected", "ignore", again),
  entry(93, "the infoROM was written too often", "ignore", again),
  entry(
    94,
    "a memory error contained in one program",
    "restart_app",
    "The others on this GPU go on; reset it when drained.",
  ),
  entry(95, "a memory error that was not contained", "reset_gpu", "Everything that ran on the GPU is lost."),
  ...engines([99, 100, 101, 102, 103, 104, 105], "JPEG engine", 1),
  entry(106, "a test message of the management bus", "ignore"),
  entry(107, "a silent test message of the management bus", "ignore"),
  entry(109, "a context switch timed out", "reset_gpu"),
  entry(110, "a security fault", "reset_gpu", updateDriver),
  entry(119, "the GPU's own processor (GSP) did not answer", "reset_gpu", updateDriver),
  entry(120, "the GPU's own processor (GSP) failed", "reset_gpu", updateDriver),
  entry(121, "an error on the link to the CPU that was corrected", "ignore", again),
  ...engines([126, 127, 128, 129, 130, 131, 132, 133, 134, 135], "copy engine", 10),
  entry(
    136,
    "an NVLink could not be trained",
    "reset_gpu",
    "If it comes back, have the link's both ends inspected.",
  ),
  entry(137, "an NVLink peer was refused access", "ignore", "Look at the program on the other GPU."),
  entry(139, "error in optical flow engine 1", "restart_app"),
  entry(140, "ECC found errors that it could not correct", "reset_gpu", again),
  entry(141, "error in the fast path of a channel", "ignore", again),
  entry(142, "error in video encoder 3", "inspect_hardware"),
  gpuState(143, "could not be initialised", "reset_gpu", again),
  ...["SAW", "RLW", "TLW", "TREX", "NVLPW control", "NETIR", "MSE"].map((part, index) =>
    entry(
      144 + index,
      `NVLink 5 error in ${part}`,
      "reset_gpu",
      "If it comes back, have the link's both ends inspected.",
    ),
  ),
  entry(151, "the keys of a channel could not be rotated", "reboot", "A guest: restart the virtual machine."),
  entry(152, "memory fault of the deep learning accelerator", "ignore", again),
  entry(153, "the deep learning accelerator timed out", "ignore", again),
  entry(
    154,
    "the driver changed what it wants done",
    "ignore",
    "Its text says what. Another error says why.",
  ),
  entry(155, "NVLink error reported by software", "reset_gpu"),
  entry(156, "a part of the GPU was retired", "reset_gpu"),
  entry(157, "a part of the GPU could not be retired", "ignore", again),
  entry(158, "a fatal timeout", "reset_gpu", again),
  entry(159, "the coherent link of a channel failed", "restart_app"),
  entry(160, "a memory channel was retired", "ignore"),
  entry(161, "a memory channel could not be retired", "ignore", again),
  entry(162, "power smoothing works again", "ignore"),
  entry(163, "power smoothing stopped", "ignore"),
  entry(164, "power smoothing hardware is nearly worn out", "ignore", "Plan its replacement."),
  entry(165, "power smoothing hardware is worn out", "inspect_hardware"),
  entry(166, "NVLink encryption failed", "reset_gpu"),
  entry(167, "a fatal PCIe timeout", "reboot"),
  gpuState(168, "has less memory than it should", "inspect_hardware"),
  entry(169, "the security processor halted", "reset_gpu"),
  entry(170, "NVLink security error", "reset_gpu"),
  entry(171, "a DRAM error that could not be corrected", "reset_gpu", again),
  entry(172, "an SRAM error that could not be corrected", "reset_gpu", again),
  entry(173, "the link between GPU and CPU (C2C) failed", "reboot", again),
  entry(174, "the work of a program was removed from the GPU", "ignore"),
  entry(175, "the memory of the GPU did not answer", "reset_gpu", again),
  entry(176, "many PCIe errors, all corrected", "ignore", "If it comes back, reseat the GPU or its riser."),
  entry(182, "a reset of the PCIe link failed", "reboot", again),
];

const byCode: ReadonlyMap<number, XidEntry> = new Map(entries.map((item) => [item.code, item]));

/** Every catalogued error, by code. */
export const xidCatalog: readonly XidEntry[] = [...entries].sort((a, b) => a.code - b.code);

/** The entry of a code; null for one that is not catalogued. */
export function xidEntry(code: number): XidEntry | null {
  return byCode.get(code) ?? null;
}
