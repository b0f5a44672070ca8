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
  /** What to do beyond the remedy of the action. */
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

const again = "If the error recurs, have the GPU inspected.";
const updateDriver = "If the error recurs, update the driver and firmware.";

function entry(code: number, name: string, action: ErrorAction, advice?: string): XidEntry {
  return { code, name, action, ...(advice === undefined ? {} : { advice }) };
}

function gpuState(code: number, predicate: string, action: ErrorAction, advice?: string): XidEntry {
  return { ...entry(code, `the GPU ${predicate}`, action, advice), predicate };
}

function programError(code: number, what: string, action: ErrorAction, advice?: string): XidEntry {
  return { ...entry(code, `application error: ${what}`, action, advice), ofProgram: true };
}

function engines(codes: readonly number[], name: string, first: number): XidEntry[] {
  return codes.map((code, index) => entry(code, `${name} ${first + index} error`, "restart_app"));
}

/**
 * The errors that NVIDIA publishes (Xid catalog, 2025) or defines in driver 620. Actions come from the catalog's
 * resolution buckets, or else from the driver's source; in doubt, ours is the safer of two. The texts are ours.
 */
const entries: readonly XidEntry[] = [
  entry(8, "channel idle timeout", "restart_app"),
  entry(11, "unsupported GPU command", "restart_app"),
  programError(13, "illegal instruction or address", "restart_app"),
  entry(25, "illegal application notification", "restart_app"),
  programError(31, "GPU memory page fault", "restart_app"),
  entry(32, "corrupted push buffer stream", "restart_app"),
  entry(37, "unimplemented firmware method", "ignore"),
  entry(38, "context switch firmware watchdog timeout", "ignore", updateDriver),
  ...engines([39, 40, 41, 70, 71, 72, 75, 76, 77, 85], "copy engine", 0),
  programError(43, "GPU stopped processing the workload", "ignore"),
  entry(44, "fault during a context switch", "ignore", again),
  programError(
    45,
    "preemptive cleanup",
    "restart_app",
    "This often follows another error; investigate that error first.",
  ),
  gpuState(46, "stopped processing", "reset_gpu", again),
  entry(48, "uncorrectable double-bit ECC error", "reset_gpu", again),
  entry(
    54,
    "clocks reduced by insufficient auxiliary power",
    "inspect_hardware",
    "Check the GPU power cables.",
  ),
  entry(60, "security processor error", "restart_app", updateDriver),
  entry(62, "power management unit halted", "reset_gpu", again),
  entry(
    63,
    "row remapping or page retirement event",
    "ignore",
    "The repair takes effect at the next GPU reset.",
  ),
  entry(64, "row remapping or page retirement failure", "reset_gpu", again),
  entry(66, "illegal register access by context switch firmware", "ignore", updateDriver),
  entry(67, "context switch firmware verification failure", "ignore", again),
  entry(68, "video decoder 0 error", "restart_app"),
  entry(69, "graphics engine class error", "restart_app"),
  entry(74, "NVLink error", "reset_gpu", "If the error recurs on the same link, have both ends inspected."),
  entry(78, "vGPU failed to start", "restart_app", "Install compatible host and guest driver versions."),
  gpuState(79, "fell off the bus", "reboot"),
  entry(80, "corrupted data sent to the GPU", "restart_app"),
  entry(82, "JPEG engine 0 error", "restart_app"),
  ...engines([83, 84, 88, 89, 96, 97, 98], "video decoder", 1),
  entry(86, "optical flow engine error", "restart_app"),
  entry(92, "high single-bit ECC error rate", "ignore", again),
  entry(93, "infoROM wear limit exceeded", "ignore", again),
  entry(
    94,
    "contained memory error",
    "restart_app",
    "Other applications on this GPU are not affected. Reset the GPU once it is drained.",
  ),
  entry(95, "uncontained memory error", "reset_gpu", "All workloads on the GPU are affected."),
  ...engines([99, 100, 101, 102, 103, 104, 105], "JPEG engine", 1),
  entry(106, "management bus test message", "ignore"),
  entry(107, "silent management bus test message", "ignore"),
  entry(109, "context switch timeout", "reset_gpu"),
  entry(110, "security fault", "reset_gpu", updateDriver),
  entry(119, "GSP RPC timeout", "reset_gpu", updateDriver),
  entry(120, "GSP error", "reset_gpu", updateDriver),
  entry(121, "corrected C2C link error", "ignore", again),
  ...engines([126, 127, 128, 129, 130, 131, 132, 133, 134, 135], "copy engine", 10),
  entry(
    136,
    "NVLink training failure",
    "reset_gpu",
    "If the error recurs, have both ends of the link inspected.",
  ),
  entry(137, "NVLink peer access denied", "ignore", "Check the application on the peer GPU."),
  entry(139, "optical flow engine 1 error", "restart_app"),
  entry(140, "unrecovered ECC error", "reset_gpu", again),
  entry(141, "channel fast path error", "ignore", again),
  entry(142, "video encoder 3 error", "inspect_hardware"),
  gpuState(143, "failed to initialize", "reset_gpu", again),
  ...["SAW", "RLW", "TLW", "TREX", "NVLPW control", "NETIR", "MSE"].map((part, index) =>
    entry(
      144 + index,
      `NVLink 5 ${part} error`,
      "reset_gpu",
      "If the error recurs, have both ends of the link inspected.",
    ),
  ),
  entry(151, "channel key rotation failure", "reboot", "In a guest, restart the virtual machine."),
  entry(152, "deep learning accelerator memory fault", "ignore", again),
  entry(153, "deep learning accelerator timeout", "ignore", again),
  entry(
    154,
    "GPU recovery action changed",
    "ignore",
    "The message states the required action. An accompanying Xid indicates the cause.",
  ),
  entry(155, "software-defined NVLink error", "reset_gpu"),
  entry(156, "resource retirement event", "reset_gpu"),
  entry(157, "resource retirement failure", "ignore", again),
  entry(158, "fatal timeout", "reset_gpu", again),
  entry(159, "channel coherent link error", "restart_app"),
  entry(160, "memory channel retirement event", "ignore"),
  entry(161, "memory channel retirement failure", "ignore", again),
  entry(162, "power smoothing re-enabled", "ignore"),
  entry(163, "power smoothing disabled", "ignore"),
  entry(164, "power smoothing hardware near end of life", "ignore", "Plan to replace the GPU."),
  entry(165, "power smoothing hardware at end of life", "inspect_hardware"),
  entry(166, "NVLink encryption failure", "reset_gpu"),
  entry(167, "fatal PCIe timeout", "reboot"),
  gpuState(168, "has reduced memory capacity", "inspect_hardware"),
  entry(169, "security processor halted", "reset_gpu"),
  entry(170, "NVLink security error", "reset_gpu"),
  entry(171, "uncorrectable DRAM error", "reset_gpu", again),
  entry(172, "uncorrectable SRAM error", "reset_gpu", again),
  entry(173, "GPU-to-CPU (C2C) link failure", "reboot", again),
  entry(174, "application workload evicted from the GPU", "ignore"),
  entry(175, "GPU memory timeout", "reset_gpu", again),
  entry(
    176,
    "high rate of correctable PCIe errors",
    "ignore",
    "If the error recurs, reseat the GPU or its riser.",
  ),
  entry(177, "memory bank remapping event", "ignore", "The repair takes effect at the next GPU reset."),
  entry(
    178,
    "poisoned NVLink remote translation",
    "restart_app",
    "Check this GPU and its peers for memory errors.",
  ),
  entry(179, "GPU containment after a C2C link error", "reboot", again),
  entry(180, "in-system test error", "reset_gpu", again),
  entry(181, "GPU-to-CPU (C2C) link training failure", "reboot", again),
  entry(182, "PCIe link reset failure", "reboot", again),
  entry(183, "GSP out of memory", "restart_app", updateDriver),
  entry(185, "hardware sparing event", "ignore", again),
  entry(186, "coherency error", "reset_gpu", again),
  // The driver defines these, but NVIDIA's catalog gives no resolution.
  entry(14, "injected test error", "ignore"),
  entry(87, "driver telemetry report", "ignore"),
  ...Object.entries({
    16: "display callback timeout",
    19: "missed display notifier",
    20: "MPEG engine method error",
    21: "motion estimation method error",
    22: "video processor method error",
    27: "video processor error",
    28: "video processor 2 error",
    29: "bitstream processor error",
    33: "security engine error",
    34: "video bitstream decoder error",
    35: "video picture decoder error",
    36: "video post-processor error",
    42: "video image compositor error",
    58: "GPU memory error",
    59: "power management unit error",
    61: "power management unit breakpoint",
    81: "VGA subsystem error",
    90: "L2 cache error",
    108: "NVLink remote translation error",
    122: "SPI flash read failure",
    123: "SPI flash write failure",
    124: "SPI flash erase failure",
    125: "infoROM file system error",
    138: "deep learning accelerator error",
  }).map(([code, name]) => entry(Number(code), name, "restart_app")),
  ...engines([47, 65, 73], "video encoder", 0),
];

const byCode: ReadonlyMap<number, XidEntry> = new Map(entries.map((item) => [item.code, item]));

/** Every catalogued error, by code. */
export const xidCatalog: readonly XidEntry[] = [...entries].sort((a, b) => a.code - b.code);

/** The entry of a code; null for one that is not catalogued. */
export function xidEntry(code: number): XidEntry | null {
  return byCode.get(code) ?? null;
}

/** The SXid of an overheating NVSwitch. */
export const switchHot = 10_004;

/** For Xid 45: the Xid that the driver names as its cause. `mayBeOfPeer`: it can come from another GPU. */
export function causeOfCleanup(
  text: string,
): { readonly code: number; readonly mayBeOfPeer: boolean } | null {
  const code = Number(/caused by previous Xid (\d+)/.exec(text)?.[1]);
  if (Number.isNaN(code) || xidEntry(code)?.ofProgram === true) return null;
  // Most errors of NVLink 5 also hit the healthy GPUs that talk to a broken one.
  return { code, mayBeOfPeer: code >= 144 && code <= 150 && code !== 149 };
}
