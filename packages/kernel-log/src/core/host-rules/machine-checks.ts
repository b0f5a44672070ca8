import { advise } from "@ringrift/protocol/internal";
import { day, type FaultRule, hour, minute, type Wording } from "../fault-rule.ts";

/** EDAC knows the module. Other lines do not even tell memory from a cache. */
function moduleOf(message: string): string | undefined {
  return /^EDAC .* [CU]E .*?\bon (\S+)/.exec(message)?.[1]?.slice(0, 64);
}

function uncorrectedWords(message: string): Wording {
  const module = moduleOf(message);
  if (module === undefined) return {};
  return {
    summary: "A memory module failed (%)",
    remedy: [
      advise.drain(),
      advise.service(`Replace memory module ${module}.`),
      advise.task("Notify the job owners: their results may be corrupted."),
    ],
  };
}

function correctedWords(message: string): Wording {
  const module = moduleOf(message);
  if (module !== undefined)
    return {
      remedy: [
        advise.service(`Replace memory module ${module} after the job finishes (ras-mc-ctl --error-count).`),
      ],
    };
  const summary = "High rate of correctable memory or CPU errors";
  return message.includes("CMCI storm") ? { summary, needed: 1 } : { summary };
}

/** What processors and memory report of themselves, or the firmware of them. */
export const machineCheckRules: readonly FaultRule[] = [
  {
    name: "hardware_reset",
    kind: "hardware_error",
    summary: "A fatal hardware error occurred during the previous boot",
    shapes: [
      // Records of the running boot have a number before them.
      /^\[Hardware Error\]: event severity: fatal/,
      /^x86\/amd: Previous system reset reason .*(?:uncorrected error|sync flood|thermal)/,
      // No kernel outlives a damaged processor state (bit 57), so it has found this one at its start.
      /^(?:mce: )?\[Hardware Error\]: CPU \d+: Machine Check: 0 Bank (?!128:|255:)\d+: [bf][2367abef]/,
    ],
    severity: "warning",
    remedy: [
      advise.task("Check the BMC event log (ipmitool sel list)."),
      advise.note("If the fault recurs, have the hardware inspected."),
    ],
    windowSeconds: day,
  },
  {
    name: "machine_check",
    kind: "hardware_error",
    summary: "Uncorrectable memory or CPU error (%)",
    shapes: [
      // The third bit of the status says that the error was not corrected. Bank 128 is heat.
      // Firmware leaves records with bit 57 and without bit 60 behind at each start of some healthy boards.
      /^(?:mce: )?\[Hardware Error\]: (CPU \d+): Machine Check(?!: 0 Bank \d+: [ae][2367abef])[^:]*: \S+ Bank (?!128:)\d+: [abef]/i,
      /^\[Hardware Error\]: (Uncorrected|Deferred|System Fatal)\b/,
      /^\{\d+\}\[Hardware Error\]: event severity: (fatal|recoverable)/,
      /^EDAC (\w+): (?:\d+ )?UE\b/,
      /^(?:Memory failure:|MCE) (0x[0-9a-f]+): (?!unhandlable page)/i,
      /^(?:mce: )?Uncorrected hardware memory error/,
      /^MCE: Killing .* due to hardware memory corruption/,
      /^SError Interrupt on (CPU\d+)/,
    ],
    words: (_, message) => uncorrectedWords(message),
    windowSeconds: day,
  },
  {
    name: "board_error",
    kind: "hardware_error",
    summary: "The motherboard reported a fatal device error (%)",
    shapes: [/^NMI: (?:PCI system error \((SERR)\)|(IOCK) error)/],
    // The kernel goes on, or has a line that it does not.
    severity: "warning",
    remedy: [
      advise.task("Identify the device in the BMC event log (ipmitool sel list), and have it inspected."),
    ],
    windowSeconds: day,
  },
  {
    name: "memory_corrected",
    kind: "hardware_error",
    summary: "High rate of correctable memory errors (%)",
    shapes: [
      /^EDAC (\w+): (?:\d+ )?CE\b/,
      /^(mce): \[Hardware Error\]: Machine check events logged/i,
      /^(?:mce: )?\[Hardware Error\]: (CPU \d+): Machine Check[^:]*: \S+ Bank (?!128:)\d+: [89cd]/i,
      /^(?:\{\d+\})?\[Hardware Error\]: (?:event severity: )?(corrected)/i,
      /^(?:mce: )?(?:CPU\d+ BANK\d+ )?CMCI storm detected/,
    ],
    words: (_, message) => correctedWords(message),
    severity: "warning",
    remedy: [
      advise.task(
        "Identify the component (ras-mc-ctl --errors, ipmitool sel list), and replace it after the job finishes.",
      ),
    ],
    windowSeconds: hour,
    needed: 20,
    events: /^EDAC \w+: (\d+) CE\b/,
    limitedBy: ["mce_notify_irq", "ghes_print_estatus"],
  },
  {
    name: "overheating",
    kind: "cpu_overheating",
    summary: "The CPU is thermally throttled",
    shapes: [
      /^(?:mce: |CPU\d+: )*(?:Package|Core) temperature (?:is )?above threshold/i,
      /^(?:thermal (\S+): (?:\S+: )?)?critical temperature reached/i,
    ],
    windowSeconds: 10 * minute,
  },
];
