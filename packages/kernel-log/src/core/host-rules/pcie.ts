import { advise, type Remedy, remedyText } from "@ringrift/protocol/internal";
import { day, type FaultRule, hour, type Wording } from "../fault-rule.ts";
import type { LoggedFault } from "../kernel-memory.ts";
import { majorDriver } from "./line-context.ts";

const checkSlot = "Reseat the device, and check its riser and cable.";
/** A port that does not know which device it was names 0000:00:00.0. */
const source = "error(?: message)? received(?:: | from )(?!0000:00:00\\.0)([0-9a-f:.]+)";
/** Errors that the firmware reports. */
const ofFirmware = "^(?:\\{\\d+\\})?\\[Hardware Error\\]: +device_id: ([0-9a-f:.]+) ";

/** A port that cut off its link names the device whose error it got, in older kernels as a number. */
function containedDevice([port = ""]: readonly (string | undefined)[], message: string): Wording {
  const named = /containment event.* received from (\S+)/.exec(message)?.[1];
  if (named !== undefined) return { subject: named };
  // Bits 1 and 2 of the status say whether there is a source.
  const [, bus, rest] = /status:0x\w{3}[35bd] source:0x(\w\w)(\w\w)/.exec(message) ?? [];
  if (rest === undefined) return {};
  const number = Number.parseInt(rest, 16);
  const device = (number >> 3).toString(16).padStart(2, "0");
  return { subject: `${port.split(":")[0]}:${bus}:${device}.${number & 7}` };
}

export const disableAcs: Remedy = [
  advise.note("Access Control Services (ACS) blocked a peer-to-peer transfer."),
  advise.service("Disable ACS on the PCIe switches (lspci -vvv | grep ACSCtl)."),
];

/** What a later line adds to a PCIe error that was not corrected; null for a line about something else. */
export function afterPcieError(
  message: string,
): Partial<Pick<LoggedFault, "advice" | "severity" | "summary">> | null {
  if (/\[21\] ACSViol/.test(message)) return { advice: remedyText(disableAcs) };
  const result = /: AER: [Dd]evice recovery (successful|failed)/.exec(message)?.[1];
  if (result === undefined) return null;
  return result === "failed"
    ? {}
    : { severity: "warning", summary: "PCIe device % recovered from an uncorrectable error" };
}

/** The PCIe bus: errors, devices that left it, and devices without addresses. */
export const pcieRules: readonly FaultRule[] = [
  {
    name: "pcie_uncorrected",
    kind: "hardware_error",
    part: "pci",
    summary: "PCIe device % has uncorrectable errors",
    shapes: [
      new RegExp(`AER: (?:Multiple )?Uncorrect(?:ed|able) \\([\\w-]+\\) ${source}`, "i"),
      /^\S+ ([0-9a-f:.]+): (?:AER: )?(?:PCIe Bus Error: (?:severity=)?|Multiple )?Uncorrect(?:ed|able)/i,
      /^\S+ ([0-9a-f:.]+\.\d)(?::pcie\d+)?: DPC:? containment event/,
      /^\S+ ([0-9a-f:.]+): AER: [Dd]evice recovery failed/,
      new RegExp(`${ofFirmware}\\((?:fatal|recoverable)\\)`),
    ],
    words: containedDevice,
    remedy: [advise.service(checkSlot)],
    windowSeconds: hour,
  },
  {
    name: "pcie_corrected",
    kind: "hardware_error",
    part: "pci",
    summary: "PCIe device % has a high rate of correctable errors",
    shapes: [
      new RegExp(`AER: (?:Multiple )?Correct(?:ed|able) ${source}`, "i"),
      /^\S+ ([0-9a-f:.]+): (?:AER: )?(?:PCIe Bus Error: (?:severity=)?|Multiple )?Correct(?:ed|able)/i,
      new RegExp(`${ofFirmware}\\(corrected\\)`),
    ],
    severity: "warning",
    remedy: [advise.service(checkSlot)],
    windowSeconds: hour,
    needed: 100,
    limitedBy: ["aer_ratelimit"],
  },
  {
    name: "pcie_lost",
    kind: "hardware_error",
    part: "pci",
    summary: "PCIe device % is not responding",
    shapes: [
      new RegExp(`^${majorDriver} (\\S+): (?:Unable to|can't) change power state .*inaccessible`),
      new RegExp(`^${majorDriver} (\\S+): not ready \\d+ms after .*; giving up`),
      /^(?:ig[bc]|ixgbe) (\S+?)(?: \S+(?: \(\w+\))?)?: (?:PCIe link lost|Adapter removed)/,
    ],
    // Jobs may do without a drive or an Ethernet port.
    words: (_, message) => (/^(?:nvidia|amdgpu|vfio|mlx5|efa)/.test(message) ? {} : { severity: "warning" }),
    remedy: [
      advise.drain(),
      advise.service("Power-cycle the node."),
      advise.note(`If the fault recurs: ${checkSlot}`),
    ],
    windowSeconds: day,
  },
  {
    name: "slot_down",
    kind: "hardware_error",
    part: "pci",
    summary: "The device on PCIe port % lost its link or power",
    // Behind Intel's VMD, from domain 10000 on, empty bays have a power fault at each boot.
    shapes: [
      /^(?:pcieport|pciehp) ([0-9a-f]{4}:[0-9a-f:]+\.\d)(?::pcie\d+)?: (?:pciehp: )?Slot\([^)]*\): (?:Link Down(?!\/)|Power fault|Cannot train link)/i,
    ],
    severity: "warning",
    remedy: [advise.note(`If the device was not removed intentionally: ${checkSlot}`)],
    windowSeconds: hour,
  },
  {
    name: "no_addresses",
    kind: "hardware_error",
    part: "pci",
    summary: "PCIe device % was not assigned BAR address space",
    // Ports, ROMs, virtual functions and windows of bridges go without on healthy hosts.
    shapes: [
      /^pci (\S+): BAR [0-5](?:: failed to assign \[mem| \[mem[^\]]*\]: failed to assign)(?!.*minor device)/,
    ],
    severity: "warning",
    remedy: [
      advise.service("Enable Above 4G Decoding in the BIOS, or boot with pci=realloc."),
      advise.note("For a virtual machine, increase the 64-bit MMIO window."),
    ],
    windowSeconds: day,
  },
  {
    name: "addresses_held",
    kind: "hardware_error",
    part: "pci",
    summary: "Passthrough of PCIe device % failed: in use by the host",
    shapes: [/^vfio-pci (\S+): BAR \d: can't reserve \[mem/],
    severity: "warning",
    remedy: [
      advise.task("Check /proc/iomem for the owner of the device's memory region."),
      advise.note(
        "If it is the console, boot with initcall_blacklist=sysfb_init. This is not a hardware fault.",
      ),
    ],
    windowSeconds: hour,
  },
];
